module samsa/test/go/terraform

go 1.27.0

require github.com/michaelklishin/rabbit-hole/v3 v3.5.0
