using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Sql;

namespace Hhs.Node.Tests.Commands.Tables;

/// <summary>A typed table without its app: kept by <c>hhs</c>, and left alone by a released version, which knows no types.</summary>
[Trait("Category", "Long"), Trait("Category", "Release")]
public sealed class ReleasedTypedTests
{
    private sealed record Product(DayOfWeek Day, DateTime Due, [Counter] int Stock);

    [Theory(Timeout = Hang.Test)]
    [InlineData("sqlite"), InlineData("postgres")]
    public async Task An_older_release_refuses_typed_tables_and_the_current_release_applies_their_edits_by_column_type(string kind)
    {
        string released = ReleasedProgram.Before(1542, "typed tables");
        using var folder = new DataFolder();
        using var target = new SqlTarget(folder, kind);
        await using (var app = await HhsNode.StartAsync(new() { DataDirectory = folder.Path }))
        {
            await (await app.MapAsync<Product>("products")).PutAsync("pen", new(DayOfWeek.Monday, DateTime.UnixEpoch, 10));
            await (await app.TablesAsync(target.Address, [TableChoice.Typed<Product>("products")], takeEdits: true)).DisposeAsync();
        }
        Assert.Equal(0, (await folder.HhsAsync("tables", "add", "products", "--to", target.Address, "--write")).Code);

        await IsRefusedAsync("tables", "check", target.Address, "--repair");
        await folder.HhsAsync("set", "products", "pen", "Day", "Tuesday");
        await IsRefusedAsync("tables");
        await IsRefusedAsync("tables", "rebuild", target.Address);
        await IsRefusedAsync("tables", "drop", "products", "--from", target.Address);
        target.Ask("update products set stock = stock - 1, due = '2026-12-24 08:00:00+00:00'");
        await IsRefusedAsync("tables");
        Assert.Equal(["1 9"], target.Ask("select day, stock from products"));
        Assert.Equal(["10"], await SqlTarget.HeldAsync(folder, "select stock from products"));

        Assert.Equal(0, (await folder.HhsAsync("tables")).Code);
        Assert.Equal(["2 9"], target.Ask("select day, stock from products"));
        Assert.Equal(["Tuesday 2026-12-24T08:00:00Z 9"], await SqlTarget.HeldAsync(folder, "select day, due, stock from products"));

        async Task IsRefusedAsync(params string[] command)
        {
            await using var old = HhsProcess.StartOther(released, [.. command, "--data", folder.Path]);
            string output = await old.Output.ReadToEndAsync();
            await old.EndAsync();
            Assert.Contains("need a newer release", output + old.Errors, StringComparison.Ordinal);
        }
    }
}
