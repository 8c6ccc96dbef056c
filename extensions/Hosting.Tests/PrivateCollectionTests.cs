using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting.Tests;

public sealed class PrivateCollectionTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Encrypted_collections_can_be_injected_and_survive_a_restart()
    {
        using var folder = new DataFolder();
        for (int run = 1; run <= 2; run++)
        {
            var builder = Host.CreateEmptyApplicationBuilder(new());
            builder.Configuration["Hhs:data-directory"] = folder.Path;
            builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddPrivateMap<Todo>("notes");
            builder.Services.AddHhs(_ => { }).AddPrivateList<Todo>("steps").AddPrivateLog<string>("events");
            using var host = builder.Build();
            await host.StartAsync(TestContext.Current.CancellationToken);
            var notes = host.Services.GetRequiredService<IReplicatedMap<Todo>>();
            await notes.AddAsync(new("bread", false));
            await host.Services.GetRequiredService<IReplicatedList<Todo>>().AddAsync(new("bread", false));
            await host.Services.GetRequiredService<IReplicatedLog<string>>().AppendAsync("added");
            Assert.Equal(run, await notes.CountAsync());
            Assert.True((await (await notes.RecordAsync()).Object.StatusAsync()).IsPrivate);
            await host.StopAsync(TestContext.Current.CancellationToken);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_fails_to_start_if_a_collection_registered_as_encrypted_is_stored_unencrypted()
    {
        using var folder = new DataFolder();
        using (var open = await TestHost.StartAsync(("data-directory", folder.Path))) await open.StopAsync();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddHhs(options => options.Settings = new() { DataDirectory = folder.Path }).AddPrivateMap<Todo>("todos");
        using var host = builder.Build();
        Assert.Contains("not private", (await Assert.ThrowsAsync<HhsException>(() => host.StartAsync())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Registering_one_name_as_both_encrypted_and_unencrypted_is_refused()
    {
        var hhs = new ServiceCollection().AddHhs(_ => { }).AddPrivateMap<Todo>("notes").AddPrivateMap<Todo>("notes").AddMap<Todo>("todos");
        Assert.Throws<ArgumentException>(() => hhs.AddMap<Todo>("notes"));
        Assert.Throws<ArgumentException>(() => hhs.AddPrivateMap<Todo>("todos"));
    }
}
