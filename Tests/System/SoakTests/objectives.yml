# The pods of the soak test fail more often than this allows, so its alerts fire.
objectives:
  - name: cart-availability
    workload: shop/cart
    target: 99.9
    # With a longer period than the written past, each report would read more pods than the one before.
    period: 1h
