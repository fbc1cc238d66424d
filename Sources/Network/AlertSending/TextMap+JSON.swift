package import JSONCoding
package import Ruling

extension TextMap: JSONConvertible {
    package var json: JSON { JSON(members: pairs.map { ($0, $1) }) }
}
