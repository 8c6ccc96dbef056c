using System.Buffers.Binary;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>A device without a network, which hears of others when the test says so and does no upkeep. Its store outlives its node.</summary>
internal sealed class OfflineDevice : IAsyncDisposable
{
    private readonly SecretKey _identity = SecretKey.Generate(SystemRandom.Instance);

    public MemoryJournal Store { get; } = new();

    public HhsNode Node { get; private set; } = null!;

    public SecretKey Identity => _identity;

    public KeyId KeyId => _identity.KeyId;

    public Hhs.Model.Card Card => new DeviceUser(Store, _identity).GetOrCreate().Card;

    public string CardText => Hhs.Replicas.CardText.Write(Card);

    public KeyId Person => Card.Person.KeyId;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>A device of a new person, or of the person of another device.</summary>
    public static async Task<OfflineDevice> StartAsync(OfflineDevice? of = null)
    {
        var device = new OfflineDevice();
        if (of is not null) new DeviceUser(device.Store, device._identity).SwitchTo(OwnDevices.ParsePhrase((await of.Node.Devices.WordsAsync(Cancel))!));
        await device.RestartAsync(new() { IsOffline = true });
        return device;
    }

    /// <summary>Ends the node, and starts another on the same store.</summary>
    public async Task RestartAsync(HhsSettings settings)
    {
        await DisposeAsync();
        Node = await HhsNode.StartAsync(settings with { Store = Store, Identity = _identity }, null, Cancel);
    }

    /// <summary>Takes all that others have of an object.</summary>
    public async Task<ObjectHandle> HearAsync(ContentHash id, params OfflineDevice[] others)
    {
        foreach (var other in others)
            await Node.Runtime.Host.ImportAsync(id, await (await other.Node.OpenAsync(id, Cancel)).LogAsync(Cancel).ToListAsync(Cancel));
        return await Node.OpenAsync(id, Cancel);
    }

    /// <summary>Opens a link, and answers its key.</summary>
    public async Task<SecretKey> OpenLinkAsync(ContentHash id, AccessInvitationTerms terms)
    {
        var link = SecretKey.Generate(SystemRandom.Instance);
        await (await Node.OpenAsync(id, Cancel)).OpenInvitationAsync(link, terms, Cancel);
        return link;
    }

    /// <summary>Comes in by a link, on what another device has.</summary>
    public async Task ComeInAsync(ContentHash id, SecretKey link, OfflineDevice from)
    {
        var secret = new byte[SecretKey.SeedBytes];
        link.CopySeedTo(secret);
        await (await HearAsync(id, from)).ApplyAsync(new LinkMessages.ComeIn(secret, Card), Cancel);
    }

    /// <summary>The text that it shows; empty if it has no key.</summary>
    public async Task<string> ReadAsync(ContentHash id)
    {
        try
        {
            return await (await Node.OpenAsync<TextHandle>(id, Cancel)).TextAsync();
        }
        catch (HhsException refused) when (refused.Why.Code == Model.RejectCode.Declined)
        {
            return "";
        }
    }

    /// <summary>Types at the beginning of a text.</summary>
    public async Task WriteAsync(ContentHash id, string text) => await (await Node.OpenAsync<TextHandle>(id, Cancel)).InsertAsync(0, text);

    /// <summary>How many entries of an object its store has. It wakes nothing.</summary>
    public long Entries(ContentHash id) => Store.Objects.Single(one => one.ObjectId == id).EntryCount;

    /// <summary>Has Carol ask for a key that this device has: Bob has let her in beside a new key. The question is here, and not answered.</summary>
    public async Task<ContentHash> OweKeyAsync(OfflineDevice carol)
    {
        await using OfflineDevice bob = await StartAsync(), gone = await StartAsync();
        var diary = (await Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        await diary.AddMemberAsync(bob.CardText, MemberRight.Manage, Cancel);
        await diary.AddMemberAsync(gone.CardText, cancel: Cancel);
        await (await bob.HearAsync(diary.Id, this)).AddMemberAsync(carol.CardText, cancel: Cancel);
        await diary.RemoveMemberAsync(gone.Person, Cancel);
        await WriteAsync(diary.Id, "zebras");
        await (await carol.HearAsync(diary.Id, this, bob)).ApplyAsync(new LinkMessages.Tend(), Cancel);
        await HearAsync(diary.Id, carol);
        Assert.Equal("", await carol.ReadAsync(diary.Id));
        return diary.Id;
    }

    /// <summary>Keeps the look at the next start from an object, so that only its own opening can find what it owes.</summary>
    public void MarkAsTended(ContentHash id)
    {
        byte[] count = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(count, Entries(id));
        Store.PutSetting(StoreKeys.UpkeepDone + id, count);
    }

    public async ValueTask DisposeAsync()
    {
        if (Node is not null) await Node.DisposeAsync();
        Node = null!;
    }
}
