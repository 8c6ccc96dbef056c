using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Writing;

public sealed class FileTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(Provider.Sqlite)]
    [InlineData(Provider.Postgres)]
    [InlineData(Provider.MySql)]
    public async Task A_file_stays_while_a_row_outside_all_scopes_refers_to_it_and_follows_the_row(Provider provider)
    {
        using var database = new TestDatabase(provider);
        await using var server = await CareDb.StartAsync(database);
        var store = server.Services.GetRequiredService<AttachmentStore>();
        Attachment photo;
        await using (var ann = await server.DeviceAsync("1"))
        {
            photo = await AttachAsync(ann, "Visit:1", "wound");
            await server.SaveAsync(db => db.Visits.Find(1)!.CarerId = null);
            await ann.SeesAsync("Visit:1", "id", null);
        }
        await server.Family.Maps.ForgetHistoryAsync("1");
        Assert.Equal(0, (await store.FreeAsync()).Count);

        await server.SaveAsync(db => db.Visits.Find(1)!.CarerId = 2);
        await using var bob = await server.DeviceAsync("2");
        Assert.Equal(photo, (await bob.Map.GetAsync("Visit:1"))!["photo"].Deserialize<Attachment>());
        Assert.Equal("wound", await ReadAsync(bob, photo));

        // The claim of a device lasts a day, so only an older one shows that the row keeps the file.
        var kept = server.Services.GetRequiredService<IReplicatedMaps<KeptFile>>()["#kept"];
        await kept.RemoveAsync($"{photo.Id}");
        await server.Family.Files.KeepAsync(TestContext.Current.CancellationToken);
        Assert.NotNull(await kept.UpdateAsync($"{photo.Id}", file => file with { Time = file.Time.AddDays(-2) }));
        await server.Family.Files.KeepAsync(TestContext.Current.CancellationToken);
        Assert.Equal(1, await kept.CountAsync());
        await server.SaveAsync(db => db.Visits.Find(1)!.Photo = null);
        await bob.SeesAsync("Visit:1", "photo", null);
        await server.Family.Files.KeepAsync(TestContext.Current.CancellationToken);
        await server.Family.Maps.ForgetHistoryAsync("2");
        await Eventually.Holds(async () => await store.FreeAsync() is not null && (await store.StatusAsync(photo)).Here == 0, "the file is deleted");
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_modified_client_cannot_put_another_users_file_into_its_row()
    {
        using var database = new TestDatabase(Provider.Sqlite);
        await using var server = await CareDb.StartAsync(database);
        await using RowsDevice ann = await server.DeviceAsync("1"), bob = await server.DeviceAsync("2");
        var anns = await AttachAsync(ann, "Visit:1", "wound");
        var bobs = await AttachAsync(bob, "Visit:2", "flower");
        var servers = await server.Services.GetRequiredService<AttachmentStore>().AddAsync(new MemoryStream([1]), "payroll");

        JsonNode?[] stolen = [ToJson(anns), ToJson(servers), With(servers, "size", 0), With(servers, "size", 100_000), With(bobs, "other", ToJson(anns))];
        foreach (var reference in stolen)
        {
            await bob.SetAsync("Visit:2", "photo", reference);
            await bob.SyncAsync();
        }
        await AttachAsync(ann, "Visit:1", "");
        await bob.SetAsync("Visit:2", "photo", ToJson(await bob.Peer.Attachments.AddAsync(Stream.Null, "empty")));
        await bob.SetAsync("Visit:2", "photo", ToJson(bobs));

        Assert.Equal(stolen.Select(_ => "Photo refers to a file that was attached elsewhere. Attach the file again."), await bob.ReasonsAsync());
        await using var tablet = await server.DeviceAsync("2");
        Assert.Equal("flower", await ReadAsync(tablet, bobs));

        static JsonNode With(Attachment file, string name, JsonNode value)
        {
            var reference = ToJson(file);
            reference[name] = value;
            return reference;
        }
    }

    private static JsonNode ToJson(Attachment file) => JsonSerializer.SerializeToNode(file)!;

    private static async Task<Attachment> AttachAsync(RowsDevice device, string key, string text)
    {
        var file = await device.Peer.Attachments.AddAsync(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(text)), "photo.txt");
        await device.SetAsync(key, "photo", ToJson(file));
        Assert.Empty(await device.ReasonsAsync());
        return file;
    }

    private static async Task<string> ReadAsync(RowsDevice device, Attachment file)
    {
        using var reader = new StreamReader(await device.Peer.Attachments.OpenAsync(file));
        return await reader.ReadToEndAsync();
    }
}
