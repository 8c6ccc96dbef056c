using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting.Tests;

/// <summary>Samples of docs/platforms/dotnet.md.</summary>
public sealed partial class HostSamples
{
    [Fact(Timeout = Hang.Test)]
    public async Task Settings_made_in_code_apply_in_addition_to_the_configuration()
    {
        var identity = SecretKey.Generate(SystemRandom.Instance);
        var builder = TestHost.Builder(("listen", "ws://127.0.0.1:0"));
        builder.Services.Configure<HhsOptions>(options => options.Settings = options.Settings with { Identity = identity });
        using var host = builder.Build();
        await host.StartAsync();
        Assert.Equal(identity.KeyId, host.Services.GetRequiredService<HhsNode>().KeyId);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_works_with_source_generated_JSON_metadata()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddHhs(_ => { }).AddMap("todos", AppJson.Default.Todo);
        builder.Services.AllowMemoryStore();
        using var host = builder.Build();
        await host.StartAsync();
        var todos = host.Services.GetRequiredService<IReplicatedMap<Todo>>();
        Assert.Equal(new("bread", false), await todos.GetAsync(await todos.AddAsync(new("bread", false))));
    }

    [JsonSerializable(typeof(Todo))]
    private sealed partial class AppJson : JsonSerializerContext;
}
