// A relay, and the files of the page. Start it in this folder with: dotnet run
// The relay stores only ciphertext and enforces none of the group's rules. The members' browsers do that.
using Hhs.Actors.Node;
using Microsoft.Extensions.FileProviders;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHhs(builder.Configuration.GetSection("Hhs"));
var app = builder.Build();

using var runtime = new PhysicalFileProvider(app.Configuration["WebFolder"] ?? Path.Combine(AppContext.BaseDirectory, "hhs-web"));
app.UseSiteFiles(runtime);

// The relay's address is a script, so that the browser keeps it with the page for offline use.
string? url = app.Configuration["Hhs:announce:0"] ?? app.Configuration["Hhs:listen:0"];
app.MapGet("/relay.js", (HhsNode relay, HttpResponse response) =>
{
    response.Headers.CacheControl = "no-cache";
    return Results.Text($"export default '{relay.KeyId}@{url}';", "text/javascript");
});
app.Run();
