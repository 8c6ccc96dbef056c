using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Sql.Tests.Typed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Sql.Tests;

public sealed class HostedTablesTests(Databases databases) : IClassFixture<Databases>
{
    private sealed record Todo(string Text);

    [Fact(Timeout = Hang.Test)]
    public async Task ObjectTables_can_be_resolved_before_the_host_starts_and_stops_with_the_host()
    {
        var (one, other, builder) = (databases.New("sqlite"), databases.New("sqlite"), Host.CreateEmptyApplicationBuilder(null));
        builder.Services.AddTables(one.Target, [TableChoice.Typed<Todo>("todos")], takeEdits: true).AddTables(other.Target, ["todos"]);
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Todo>("todos");
        Assert.Throws<ArgumentException>(() => builder.Services.AddTables(one.Target, ["todos"]));
        using var host = builder.Build();
        var tables = host.Services.GetRequiredKeyedService<ObjectTables>(one.Target);
        await host.StartAsync();
        await tables.TransactAsync(sql => sql.Execute("insert into todos (key, text) values ('a', 'milk')"));
        Assert.Equal(new("milk"), await host.Services.GetRequiredService<IReplicatedMap<Todo>>().GetAsync("a"));
        await host.Services.GetRequiredService<ObjectTables>().WhenCurrentAsync();
        Assert.Equal(["milk"], other.Ask("select text from todos"));
        await host.StopAsync();
        Assert.Empty(await tables.WatchAsync(sql => sql.QueryStrings("select key from todos")).ToListAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_host_fails_to_start_if_a_table_names_an_unknown_object()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).Services.AddTables(databases.New("sqlite").Target, ["todos"]);
        using var host = builder.Build();
        Assert.Contains("'todos'", (await Assert.ThrowsAsync<HhsException>(() => host.StartAsync())).Message, StringComparison.Ordinal);
    }
}
