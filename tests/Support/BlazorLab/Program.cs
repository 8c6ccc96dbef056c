using Hhs.BlazorLab;
using Microsoft.AspNetCore.Components.WebAssembly.Hosting;

var builder = WebAssemblyHostBuilder.CreateDefault(args);
builder.RootComponents.Add<LabView>("main");
builder.Services.AddHhsPeer(Lab.CreatePeer);
await builder.Build().RunAsync();
