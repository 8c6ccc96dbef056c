using System.Data.Common;
using Hhs.Actors.Node;

namespace Hhs.Sql.Tests;

public sealed class ArgumentTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-arguments-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_named_by_NameAsync_can_be_queried_as_a_SQL_table_and_null_arguments_throw_ArgumentNullException()
    {
        await using var node = await HhsNode.StartAsync(new());
        var tags = await node.Objects.CreateAsync<SetHandle>();
        await tags.AddAsync("red");
        await node.Objects.NameAsync(tags.Id, "tags");
        string file = Path.Combine(_folder.FullName, "shop.db");

        await Assert.ThrowsAsync<ArgumentNullException>(() => node.QueryRawAsync(null!));
        await Assert.ThrowsAsync<ArgumentNullException>(() => node.TablesAsync(file, ["tags", null!]));
        Assert.Empty(_folder.GetFiles());

        await using var tables = await node.TablesAsync(file, ["tags"], takeEdits: true);
        await Assert.ThrowsAsync<ArgumentNullException>(() => tables.TransactAsync((Action<DbConnection>)null!));
        await using var rows = await node.QueryRawAsync("select value from tags");
        Assert.True(await rows.ReadAsync());
        Assert.Equal("red", rows.GetString(0));
    }
}
