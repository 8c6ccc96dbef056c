using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Node.Tests.Manual;

/// <summary>The C# of docs/data/attachments.md.</summary>
public sealed class AttachmentSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_photo_is_added_to_an_item_and_read_again()
    {
        using var pictures = new DataFolder();
        string path = pictures.Write("fern.jpg", "green"), folder = pictures.Path;
        await using var node = await HhsNode.StartAsync(new());
        var plants = await node.MapAsync<Plant>("plants");

        var photo = await node.Attachments.AddAsync(path);   // or a Stream and a name
        await plants.PutAsync("fern", new("Fern", photo));

        var fern = await plants.GetAsync("fern");   // on any device
        await using var bytes = await node.Attachments.OpenAsync(fern!.Photo!);   // can seek, and waits for what is still coming
        string saved = await node.Attachments.SaveAsync(fern.Photo!, folder);   // replaces no file: fern (2).jpg
        var (here, isElsewhere) = await node.Attachments.StatusAsync(fern.Photo!);   // bytes on this device; whether a peer has all

        Assert.Equal(("green", "green", "fern (2).jpg"), (await new StreamReader(bytes).ReadToEndAsync(), File.ReadAllText(saved), Path.GetFileName(saved)));
        Assert.Equal((5, false), (here, isElsewhere));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task FreeAsync_deletes_the_photo_of_a_removed_item_but_keeps_a_newly_added_photo()
    {
        await using var node = await HhsNode.StartAsync(new());
        var plants = await node.MapAsync<Plant>("plants");
        var (removed, held) = (await AddAsync(), await AddAsync());
        await plants.PutAsync("fern", new("Fern", removed));
        await plants.RemoveAsync("fern");

        Assert.Equal(1, (await node.Attachments.FreeAsync()).Count);
        Assert.Equal((0, 1), ((await node.Attachments.StatusAsync(removed)).Here, (await node.Attachments.StatusAsync(held)).Here));

        Task<Attachment> AddAsync() => node.Attachments.AddAsync(new MemoryStream([1]), "fern.jpg");
    }
}

record Plant(string Name, Attachment? Photo = null);
