using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Devices of a person: which there are, their names, and how this one becomes one of them.</summary>
/// <param name="host">The node or tab.</param>
/// <param name="home">The person's home there.</param>
internal sealed class OwnDevices(IPersonHost host, PersonHome home)
{
    private readonly OwnPerson _own = new(host.Journal, host.Identity);

    /// <summary>Told how it goes with what is fetched.</summary>
    public Action<HomeFetch.Arriving>? Fetching { get; init; }

    /// <summary>Whether home was here, or somebody had it.</summary>
    public bool HasFoundHome { get; private set; }

    /// <summary>All of them, this one first; none before this device has a person.</summary>
    public async Task<IReadOnlyList<OwnDevice>> ListAsync()
    {
        if (_own.Known is not var (card, _)) return [];
        var own = card.Device.KeyId;
        var record = await home.ReadAsync().ConfigureAwait(false);
        var keys = record.Devices.All.Where(key => key != own).OrderBy(record.Devices.IsRemoved).Prepend(own);
        return [.. keys.Select(key => new OwnDevice(key, record.Names.Of(key), key == own, record.Devices.IsRemoved(key)))];
    }

    /// <summary>Gives one of them a name, on all of them. Answers its member key.</summary>
    /// <exception cref="HhsException">The key is none of theirs, or the name cannot be given.</exception>
    public async Task<KeyId> NameAsync(KeyId device, string name)
    {
        _own.Ensure();
        var keys = SameDevice.KeysOf(await home.ReadAsync().ConfigureAwait(false), device);
        var found = (await ListAsync().ConfigureAwait(false)).FirstOrDefault(one => keys.Contains(one.Key))
            ?? throw new HhsException(new(RejectCode.InvalidOperation, $"{device} is none of your devices: {Advice.ListDevices}"));
        await HomeNames.GiveAsync(home, HomeNames.Device, found.Key, name).ConfigureAwait(false);
        return found.Key;
    }

    /// <summary>Has this device be the person's, and fetches all the private objects that home names.</summary>
    /// <returns>Each object, and why this device is no member of it; null where it is one.</returns>
    /// <exception cref="HhsException">The device is somebody else's, whose recovery phrase would be lost.</exception>
    public async IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> AddAsync(SecretKey words)
    {
        var earlier = await home.ReadAsync().ConfigureAwait(false);
        var unusedObjects = new UnusedObjects(host, home);
        var unused = await unusedObjects.FindAsync(earlier).ConfigureAwait(false);
        RequireNoLoss(words, earlier, unused);
        var record = await BelongToAsync(words, host.Patience).ConfigureAwait(false);
        var fetch = new HomeFetch(host, home) { Fetching = Fetching };
        foreach (var missing in await fetch.FetchAsync(record.Objects.Where(one => one.IsTrusted)).ConfigureAwait(false))
            yield return (missing, HomeFetch.Nobody);
        foreach (var doubtful in record.Objects.Where(one => !one.IsTrusted && !fetch.IsHere(one.Id))) yield return (doubtful, Doubtful(doubtful.Id));
        var person = new MemberSecret(words);
        foreach (var one in unused) await unusedObjects.ReplaceAsync(one, record, words.KeyId, id => ComeInAsync(id, person)).ConfigureAwait(false);
        await fetch.NameAllAsync(record).ConfigureAwait(false);
        foreach (var id in home.Objects) yield return (fetch.Local(id), await ComeInAsync(id, person).ConfigureAwait(false));
        await home.CompleteAsync().ConfigureAwait(false);
    }

    // Taking another phrase destroys the one that is stored here.
    private void RequireNoLoss(SecretKey words, HomeRecord record, IReadOnlyList<UnusedObjects.Unused> unused)
    {
        if (_own.Secret is not { PublicKey: var before }) return;
        if (before.Equals(words.PublicKey)) return;
        if (!PrivateObjects.AreOwnedBy(before, host.Journal)) return;
        var all = home.Objects.Concat(record.Objects.Select(one => one.Id));
        if (!all.Except(unused.Select(one => one.Handle.Id)).Any()) return;
        throw HhsException.Invalid(
            $"this device has private objects whose recovery phrase has not been written down, and they would be lost: {Advice.WriteDownPhrase}");
    }

    /// <summary>Has this device be the person's, and lets it into home. Answers home; an empty one where nobody shows it.</summary>
    /// <param name="words">The recovery phrase.</param>
    /// <param name="patience">How long peers have to show its home.</param>
    public async Task<HomeRecord> BelongToAsync(SecretKey words, TimeSpan patience)
    {
        string? name = (await ListAsync().ConfigureAwait(false)) is [var own, ..] ? own.Name : null;
        // In an object a key stays with its first person.
        bool isAnothers = _own.Known is var (card, _) && !card.Person.Equals(words.PublicKey) && PrivateObjects.In(host.Journal).Count > 0;
        await home.TakePersonAsync(words, isAnothers, name).ConfigureAwait(false);
        if (await home.FindAsync(patience).ConfigureAwait(false) is { } found)
        {
            HasFoundHome = true;
            var devices = new HomeDevices(await PrivateLog.ReadAsync(found).ConfigureAwait(false));
            // A key that was removed stays out: a thief may have a copy of it.
            if (devices.IsRemoved(_own.Known!.Value.Card.Device.KeyId)) await home.TakePersonAsync(words, withNewKey: true, name).ConfigureAwait(false);
            await ComeInAsync(found.Id, new(words)).ConfigureAwait(false);
        }
        return await home.ReadAsync().ConfigureAwait(false);
    }

    /// <summary>Lets this device into an object, by the person's own key. Answers why it is no member afterwards; null if it is one.</summary>
    public async Task<Reject?> ComeInAsync(ContentHash id, MemberSecret person)
    {
        var handle = await host.FollowAsync(id).ConfigureAwait(false);
        var card = _own.Known!.Value.Card;
        if ((await handle.MembersAsync().ConfigureAwait(false)).FirstOrDefault(one => one.Person == person.Signing.KeyId) is not { } member) return NoMember;
        Reject? refusal = null;
        if (!member.Devices.Contains(card.Device.KeyId))
            refusal = await TryAsync(handle, new MemberMessages.Decide(new Change.Brings(card)) { By = person }).ConfigureAwait(false);
        // Only an owner's own key has the object's keys. Elsewhere the paper device may have them.
        // A device that is in already can lack some, too: a lost device has made them, and its entries came late.
        var holder = member.Right == MemberRight.Own ? person : PaperOf(person);
        if (holder == person || member.Devices.Contains(holder.Signing.KeyId))
            await TryAsync(handle, new MemberMessages.Decide() { By = holder }).ConfigureAwait(false);
        var keys = new MemberKeys(host.Journal, host.Identity).Ids;
        return (await handle.MembersAsync().ConfigureAwait(false)).Any(one => one.Devices.Intersect(keys).Any()) ? null : refusal ?? NoMember;
    }

    /// <summary>The paper device of a recovery phrase: members give it keys as they do to any device, and the phrase alone opens them.</summary>
    public static MemberSecret PaperOf(MemberSecret person) => new(SecretKey.FromSeed(person.Derive("paper")));

    /// <summary>Writes a change of members. Answers why the object's rules refuse it; null if they do not.</summary>
    public static async Task<Reject?> TryAsync(ObjectHandle obj, IObjectCommand change)
    {
        try
        {
            await obj.ApplyAsync(change).ConfigureAwait(false);
            return null;
        }
        catch (HhsException refused) when (IsFinal(refused.Why))
        {
            return refused.Why;
        }
    }

    /// <summary>Whether a refusal is by an object's rules, so that another try would not help.</summary>
    public static bool IsFinal(Reject why) => why.Code is RejectCode.InvalidOperation or RejectCode.Unsupported || why == LocalObject.NotForUs;

    /// <summary>Reads the words that an app was given.</summary>
    /// <exception cref="HhsException">A word is mistyped.</exception>
    public static SecretKey Read(string words)
    {
        ArgumentNullException.ThrowIfNull(words);
        return PersonWords.TryRead(words, out var person, out var why) ? person : throw new HhsException(why);
    }

    /// <summary>The objects in which it was done.</summary>
    public static async Task<IReadOnlyList<ContentHash>> DoneAsync(
        IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> said, CancellationToken cancel = default)
    {
        var done = new List<ContentHash>();
        await foreach (var (one, why) in said.WithCancellation(cancel).ConfigureAwait(false))
        {
            if (why is null) done.Add(one.Id);
            cancel.ThrowIfCancellationRequested();
        }
        return done;
    }

    /// <summary>Why an object is not fetched by itself.</summary>
    public static Reject Doubtful(ContentHash id) =>
        new(RejectCode.Declined, $"only a removed device has named it. {Advice.JoinById} {id}");

    private static readonly Reject NoMember = new(RejectCode.InvalidOperation,
        $"this recovery phrase is no member of it. {Advice.AddCard}");
}
