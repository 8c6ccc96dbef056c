using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>An app whose items in a space with rules have attachments, and whose members meet only through a relay.</summary>
[Trait("Category", "Long")]
public sealed class RuledPhotoRelayTests : SharingUsers
{
    private sealed record Picture(Attachment Photo);

    private sealed record Album(MapMember<Picture> Pictures);

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_gets_the_photo_of_an_item_from_the_relay_after_its_author_has_left()
    {
        byte[] bytes = [1, 2, 3];
        var ann = (HhsPeer)(await UserAsync("Ann")).App;
        var annsAlbum = await ann.RuledSpaceAsync<Album>("album", Rules);
        var photo = await ann.Attachments.AddAsync(new MemoryStream(bytes), "fern.jpg");
        await annsAlbum.Map(album => album.Pictures).PutAsync("fern", new(photo));
        string invitation = await annsAlbum.InviteAsync(MemberRight.Read);
        await Eventually.Holds(async () => (await ann.Attachments.StatusAsync(photo)).IsElsewhere, "the relay has the photo");
        await ann.DisposeAsync();

        var bob = (HhsNode)(await UserAsync("Bob", isNode: true)).App;
        var pictures = (await bob.JoinSpaceAsync<Album>("album", invitation)).Map(album => album.Pictures);
        var picture = (await pictures.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel)).Item!;
        await Eventually.Holds(async () => (await bob.Attachments.StatusAsync(picture.Photo)).Here == bytes.Length, "the photo has come by itself");
        await using var file = await bob.Attachments.OpenAsync(picture.Photo);
        var read = new MemoryStream();
        await file.CopyToAsync(read);
        Assert.Equal(bytes, read.ToArray());
    }

    private const string Rules = """{ "maps": { "Pictures": { "fields": { "photo": "map" }, "add": {} } } }""";
}
