# The pods of the soak test fail more often than this allows, so its alerts fire.
objectives:
  - name: cart-availability
    workload: shop/cart
    target: 99.9
    period: 30d
