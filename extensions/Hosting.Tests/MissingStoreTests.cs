using Akka.Hosting;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Hhs.Hosting.Tests;

/// <summary>A host must not forget its data at a restart because one setting is missing.</summary>
public sealed class MissingStoreTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("section"), InlineData("empty folder"), InlineData("code"), InlineData("actor system"), InlineData("group app")]
    public async Task A_host_without_a_store_does_not_start_and_names_the_settings(string way)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer();
        if (way == "empty folder") builder.Configuration.AddInMemoryCollection([new("Hhs:data-directory", "")]);
        if (way == "actor system") builder.Services.AddAkka("app", akka => akka.WithHhs());
        if (way == "code") builder.Services.AddHhs(_ => { });
        else if (way == "group app") builder.Services.AddHhsGroupApp(builder.Configuration);
        else builder.Services.AddHhs(builder.Configuration);
        await using var app = builder.Build();

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => app.StartAsync());

        Assert.Contains("Hhs:data-directory", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("Hhs:journal:provider", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_with_a_database_but_no_place_for_its_key_does_not_start()
    {
        using var host = Build(new("Hhs:journal:provider", "postgresql"), new("Hhs:journal:postgresql:connection-string", "Host=127.0.0.1;Port=1"));

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Contains("Hhs:identity-file", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_host_that_asks_for_the_store_in_memory_starts()
    {
        using var host = Build(KeyValuePair.Create<string, string?>("Hhs:journal:provider", "memory"));
        await host.StartAsync();
        var todos = host.Services.GetRequiredService<IReplicatedMap<Todo>>();

        await todos.AddAsync(new("bread", Done: false));

        Assert.Equal(1, await todos.CountAsync());
    }

    private static IHost Build(params KeyValuePair<string, string?>[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection(settings);
        builder.Services.AddHhs(builder.Configuration).AddMap<Todo>("todos");
        return builder.Build();
    }
}
