using Hhs.Samples.Blazor;
using Microsoft.AspNetCore.Components.WebAssembly.Hosting;

var builder = WebAssemblyHostBuilder.CreateDefault(args);
builder.RootComponents.Add<App>("main");
builder.Services.AddSingleton(new HhsOptions("blazor-todos", Peers: Addresses("Peers"), Via: Addresses("Via"))).AddSingleton<HhsStore>();
await builder.Build().RunAsync();

string[] Addresses(string key) => [.. builder.Configuration.GetSection(key).GetChildren().Select(address => address.Value!)];
