// The relay and the files of the page. The relay stores only ciphertext, so the members' browsers enforce the rules.
var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHhsGroupApp(builder.Configuration);

var app = builder.Build();
app.MapHhsGroupApp();
app.Run();
