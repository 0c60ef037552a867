module waggle.example/waggle

go 1.27
