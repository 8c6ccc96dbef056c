using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;

namespace Hhs.Sql.Tests.Typed;

public sealed class AttachmentColumnTests(Databases databases) : IClassFixture<Databases>
{
    private sealed record Plant(string Name, Attachment? Photo = null, List<Attachment>? Others = null);

    [Fact(Timeout = Hang.Test)]
    public async Task An_attachment_is_a_column_of_JSON_that_can_be_copied_to_another_row()
    {
        await using var node = await HhsNode.StartAsync(new());
        var (database, plants) = (databases.New("sqlite"), await node.MapAsync<Plant>("plants"));
        var photo = await node.Attachments.AddAsync(new MemoryStream([1, 2, 3]), "1.10");   // a name that looks like a decimal
        await plants.PutAsync([new("fern", new("Fern", photo, [photo])), new("moss", new("Moss"))]);
        await using var tables = await node.TablesAsync(database.Target, [TableChoice.Typed<Plant>("plants")], takeEdits: true);
        Assert.Equal(["fern 1.10 3", "moss  "], database.Ask("select key, photo ->> 'name', photo ->> 'size' from plants order by key"));

        database.Ask("update plants set (photo, others) = (select photo, others from plants where key = 'fern') where key = 'moss'");

        await Eventually.Holds(async () => (await plants.GetAsync("moss"))!.Photo is not null, "the edit is taken");
        var moss = (await plants.GetAsync("moss"))!;
        Assert.Equal((photo, photo), (moss.Photo, moss.Others![0]));
    }
}
