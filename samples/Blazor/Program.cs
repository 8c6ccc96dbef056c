using Hhs.Samples.Blazor;
using Microsoft.AspNetCore.Components.WebAssembly.Hosting;

var builder = WebAssemblyHostBuilder.CreateDefault(args);
builder.RootComponents.Add<App>("main");
builder.Services.AddHhsPeer(_ => new() { Folder = "todos", Peers = Addresses("Peers"), Via = Addresses("Via") });
await builder.Build().RunAsync();

// An address is KEYID@wss://HOST, as a relay prints it.
string[] Addresses(string key) => [.. builder.Configuration.GetSection(key).GetChildren().Select(address => address.Value!)];
