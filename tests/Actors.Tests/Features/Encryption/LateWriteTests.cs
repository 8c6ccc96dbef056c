using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;
using static Hhs.Actors.Tests.Private.Devices;

namespace Hhs.Actors.Tests.Private;

/// <summary>Eve posts a file after she has lost the right to write. Others neither review the post nor download the file.</summary>
public sealed class LateWriteTests : IAsyncDisposable
{
    private readonly Devices _devices = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task In_a_space_with_rules_only_the_device_of_the_author_reviews_the_post()
    {
        var ann = await _devices.NewAsync();
        var forum = await ann.RuledSpaceAsync<Forum>("forum", Rules, cancel: Cancel);
        var space = await forum.SpaceAsync();
        var eve = await _devices.MemberAsync(ann, space.Id);
        await new MembershipEditor(space.Object).SetRightAsync(PersonOf(eve), MemberRight.Read, Cancel);
        var before = await ScanAsync(space.Object);
        var hers = await PostAsync(eve, space);
        await CarryAsync(eve, ann, space.Id);

        Assert.Empty((await ScanAsync(space.Object, before.Version)).Ids);
        await AssertHiddenAsync(space);
        await space.SealAsync();
        await AssertHiddenAsync(space);
        Assert.Empty(await forum.ReviewAsync());
        await CarryAsync(ann, eve, space.Id);
        await AssertShownAsync(hers);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_file_is_wanted_once_an_owner_restores_the_post()
    {
        var ann = await _devices.NewAsync();
        var space = await (await ann.RuledSpaceAsync<Forum>("forum", Rules, cancel: Cancel)).SpaceAsync();
        var eve = await _devices.MemberAsync(ann, space.Id);
        var removal = await space.Object.RemoveMemberAsync(PersonOf(eve), Cancel);
        var hers = await PostAsync(eve, space);
        await CarryAsync(eve, ann, space.Id);
        await CarryAsync(ann, eve, space.Id);
        Assert.Equal(1, (await hers.Object.StatusAsync(Cancel)).OnlyHere);
        var before = await ScanAsync(space.Object);
        Assert.Empty(before.Ids);

        await ann.Members.RestoreTextsAsync(space.Id, removal, Cancel);

        Assert.NotEmpty((await ScanAsync(space.Object, before.Version)).Ids);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_a_space_with_permissions_only_those_who_can_dismiss_the_post_review_it()
    {
        HhsNode ann = await _devices.NewAsync(), eve = await _devices.NewAsync(), cy = await _devices.NewAsync();
        var space = await ann.SpaceAsync("forum", defaults => defaults with
        {
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["post"] = ["creator"] },
            Requires = new Dictionary<string, string> { ["transact"] = "post" },
        });
        var posts = await space.AddRecordAsync("posts");
        await space.Capabilities.AddIdentityAsync(eve.PublicKey);
        await space.Capabilities.GrantAsync(eve.KeyId, "post");
        await CarryAsync(ann, eve, space.Id);
        await space.Capabilities.RevokeAsync(eve.KeyId, "post");
        var (hers, photo) = (await eve.OpenAsync<SpaceHandle>(space.Id, Cancel), await PhotoAsync(eve));
        await hers.TransactAsync(tx => tx.Set(posts, "p", photo), OnConflict.Review);
        await CarryAsync(eve, ann, space.Id);
        foreach (var other in (HhsNode[])[eve, cy]) await CarryAsync(ann, other, space.Id);

        await AssertHiddenAsync(await cy.OpenAsync<SpaceHandle>(space.Id, Cancel));
        await AssertShownAsync(hers);
        Assert.Single(await space.ReviewAsync());
        Assert.Empty((await ScanAsync(space.Object)).Ids);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_other_private_objects_nobody_wants_the_file()
    {
        HhsNode ann = await _devices.NewAsync(), eve = await _devices.NewAsync();
        var photo = await PhotoAsync(eve);
        await CheckAsync<RecordHandle>(one => one.Object, one => one.SetAsync("p", photo));
        await CheckAsync<RecordHandle>(one => one.Object, one => one.AddNestedAsync("p", RecordPayloads.Create("n", Literal.Map.Of(("p", photo)))));
        await CheckAsync<RegisterHandle>(one => one.Object, one => one.SetAsync(photo));
        await CheckAsync<LogHandle>(one => one.Object, one => one.AppendAsync(photo));
        await CheckAsync<GrowSetHandle>(one => one.Object, one => one.AddAsync(photo));
        await CheckAsync<SequenceHandle>(one => one.Object, one => one.InsertAsync(0, [photo]));

        async Task CheckAsync<T>(Func<T, ObjectHandle> objectOf, Func<T, Task> post) where T : class
        {
            var obj = objectOf(await ann.Objects.CreateAsync<T>(isPrivate: true, cancel: Cancel));
            await obj.AddMemberAsync(await eve.Devices.CardAsync(Cancel), cancel: Cancel);
            await CarryAsync(ann, eve, obj.Id);
            await obj.RemoveMemberAsync(PersonOf(eve), Cancel);
            var before = await ScanAsync(obj);
            var hers = await eve.OpenAsync<T>(obj.Id, Cancel);
            await post(hers);
            await CarryAsync(eve, ann, obj.Id);

            Assert.NotEmpty((await ScanAsync(objectOf(hers))).Ids);
            Assert.Empty((await ScanAsync(obj, before.Version)).Ids);
            Assert.Empty((await ScanAsync(obj)).Ids);
        }
    }

    private static async Task<SpaceHandle> PostAsync(HhsNode author, SpaceHandle space)
    {
        var hers = await author.OpenAsync<SpaceHandle>(space.Id, Cancel);
        var put = RuledPayloads.Put("p", Literal.Map.Of(("photo", await PhotoAsync(author))));
        await hers.Object.ApplyAsync(new SpaceMessages.Write(SpacePayloads.Transact([], [("Posts", put)], isReviewed: true)), Cancel);
        return hers;
    }

    private static async Task AssertHiddenAsync(SpaceHandle space)
    {
        Assert.Empty(await space.ReviewAsync());
        Assert.Equal(0, (await space.ReadAsync()).OpenCount);
        Assert.Empty((await ScanAsync(space.Object)).Ids);
    }

    private static async Task AssertShownAsync(SpaceHandle space)
    {
        Assert.Single(await space.ReviewAsync());
        Assert.NotEmpty((await ScanAsync(space.Object)).Ids);
    }

    private static async Task<Literal> PhotoAsync(HhsNode node) => (await node.Attachments.AddAsync(new MemoryStream([1, 2, 3]), "fern.jpg")).ToLiteral();

    private static Task<NamingMessages.Naming> ScanAsync(ObjectHandle obj, Position? since = null) =>
        obj.AskAsync<NamingMessages.Naming>(new NamingMessages.GetNamed(since, [], InFull: false));

    public sealed record Post(Actors.Attachments.Attachment Photo);

    public sealed record Forum(MapMember<Post> Posts);

    private const string Rules = """{ "maps": { "Posts": { "fields": { "photo": "map" }, "add": {} } } }""";
}
