internal import HTTPTypes
internal import Hummingbird
internal import NIOCore

extension Response {
    static func json(_ json: JSONBuffer, status: HTTPResponse.Status = .ok) -> Response {
        do {
            return Response(
                status: status,
                headers: [.contentType: "application/json"],
                body: ResponseBody(byteBuffer: try json.completeBytes())
            )
        } catch {
            return error.response()
        }
    }

    static func text(
        _ text: String,
        status: HTTPResponse.Status = .ok,
        contentType: String = "text/plain; charset=utf-8"
    ) -> Response {
        Response(
            status: status,
            headers: [.contentType: contentType],
            body: ResponseBody(byteBuffer: ByteBuffer(string: text))
        )
    }

    /// The response to a request that fails, for clients that do not expect JSON.
    static func text(failure error: any Error) -> Response {
        let error = APIError(error)
        return .text(error.message + "\n", status: error.status)
    }
}
