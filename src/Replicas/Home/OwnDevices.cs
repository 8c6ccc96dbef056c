using System.Diagnostics;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>Devices of a person, as his 24 words say in all his private objects.</summary>
/// <param name="host">Whatever runs the objects.</param>
/// <param name="home">The person's home there.</param>
internal sealed class OwnDevices(IPersonHost host, PersonHome home)
{
    /// <summary>Told how it goes with what is fetched.</summary>
    public Action<Arriving>? Fetching { get; init; }

    /// <summary>Whether home was here, or somebody had it.</summary>
    public bool HasFoundHome { get; private set; }

    /// <summary>Has this device be the person's, and fetches all his private objects that peers have.</summary>
    /// <returns>Each object, and why the device does not read it; null where it does.</returns>
    /// <exception cref="HhsException">The device is somebody else's, whose words would be lost.</exception>
    public async IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> AddAsync(SecretKey words)
    {
        var own = new OwnPerson(host.Journal, host.Identity);
        if (own.Secret is { PublicKey: var before } && !before.Equals(words.PublicKey) && PrivateObjects.AreOwnedBy(before, host.Journal))
            throw new HhsException(new(RejectCode.InvalidOperation, "this device has private objects of a person whose 24 words nobody has written down, "
                + "and they would be lost: do that first, as with 'hhs id --words'"));
        own.Take(words);
        var device = own.Known!.Value.Card.Device.KeyId;
        var brings = new MemberMessages.Decide(new Change.Brings(own.Known!.Value.Card)) { By = new(words) };
        IReadOnlyList<HomeObject> named = [];
        if (await home.FindAsync().ConfigureAwait(false) is { } found)
        {
            HasFoundHome = true;
            await SayAsync(found.Id, brings, device, isToBeIn: true).ConfigureAwait(false);
            named = (await HomeRecord.ReadAsync(found).ConfigureAwait(false)).Objects;
            await foreach (var missing in FetchAsync([.. named.Where(one => !IsHere(one.Id))]).ConfigureAwait(false)) yield return (missing, Nobody);
        }
        foreach (var one in named.Where(one => IsHere(one.Id))) GiveName(one);
        await foreach (var said in SayAsync(brings, device, isToBeIn: true).ConfigureAwait(false)) yield return said;
        await home.CompleteAsync().ConfigureAwait(false);
    }

    /// <summary>Has a device of the person read nothing that comes. His others bring that into the objects that they have.</summary>
    /// <returns>Each object here, and why it was not said there; null where it was.</returns>
    public async IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> RemoveAsync(SecretKey words, KeyId device)
    {
        var person = new MemberSecret(words);
        var strikes = new MemberMessages.Decide(new Change.Strikes(Strike.Make(person, device.ToString()))) { By = person };
        await CatchUpAsync().ConfigureAwait(false);
        // Of this device nothing may be in home yet. Of somebody else's it is none.
        if (home.Id == HomeBeginning.Create(person).Hash)
        {
            await home.CompleteAsync().ConfigureAwait(false);
            if (IsHere(home.Id!.Value)) await SayAsync(home.Id.Value, strikes, device, isToBeIn: false).ConfigureAwait(false);
        }
        await foreach (var said in SayAsync(strikes, device, isToBeIn: false).ConfigureAwait(false)) yield return said;
    }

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

    // What the device has written, and nobody here has heard of then, counts no more.
    private async Task CatchUpAsync()
    {
        if (!await host.HasPeersAsync().ConfigureAwait(false)) return;
        foreach (var some in PrivateObjects.In(host.Journal).Chunk(TogetherMax))
        {
            var all = new List<ObjectHandle>();
            foreach (var id in some) all.Add(await host.FollowAsync(id).ConfigureAwait(false));
            await Task.WhenAll(all.Select(one => home.HasComeAsync(one, host.Patience))).ConfigureAwait(false);
        }
    }

    // Answers those that nobody shows. All of some are looked for together: who is not there is waited for once.
    private async IAsyncEnumerable<HomeObject> FetchAsync(IReadOnlyList<HomeObject> all)
    {
        int fetched = 0;
        foreach (var some in all.Chunk(TogetherMax))
        {
            var coming = new List<ObjectHandle>();
            foreach (var one in some)
            {
                if (one.From is { } link && ObjectInvitations.TryRead(link, out var invitation, out _) && invitation.Object == one.Id) host.Dial(invitation);
                coming.Add(await host.FollowAsync(one.Id).ConfigureAwait(false));
            }
            var since = Stopwatch.StartNew();
            for (int i = 0; i < some.Length; i++)
            {
                var arriving = new Arriving(++fetched, all.Count, some[i].Name ?? some[i].Id.ToString(), 0);
                Fetching?.Invoke(arriving);
                void Tell(int entries) => Fetching?.Invoke(arriving with { Entries = entries });
                if (await home.HasComeAsync(coming[i], host.Patience - since.Elapsed, Tell).ConfigureAwait(false)) since.Restart();
                else yield return some[i];
            }
        }
    }

    // Two devices can have given one name to two objects: the second gets a number.
    private void GiveName(HomeObject one)
    {
        var names = new LocalNames(host.Journal);
        if (one.From is { } link && ObjectInvitations.TryRead(link, out var from, out _) && InvitationCodec.TryWrite(from, out byte[] invitation, out _)
            && new Inviters(host.Journal).Of(one.Id) is null) new Inviters(host.Journal).Keep(one.Id, invitation);
        if (one.Name is null || names.All.Any(name => name.Id == one.Id)) return;
        for (int number = 1; number < NumbersMax; number++)
        {
            string name = number == 1 ? one.Name : $"{one.Name}-{number}";
            if (LocalNames.WhyNot(name) is not null) return;
            if (names.TryFind(name, out _)) continue;
            names.Give(name, one.Id);
            return;
        }
    }

    private async IAsyncEnumerable<(HomeObject, Reject?)> SayAsync(MemberMessages.Decide change, KeyId device, bool isToBeIn)
    {
        foreach (var id in PrivateObjects.In(host.Journal).Where(id => id != home.Id))
            yield return (new(id, null, null), await SayAsync(id, change, device, isToBeIn).ConfigureAwait(false));
    }

    private async Task<Reject?> SayAsync(ContentHash id, MemberMessages.Decide change, KeyId device, bool isToBeIn)
    {
        ObjectMember? his = null;
        try
        {
            var handle = await host.FollowAsync(id).ConfigureAwait(false);
            his = (await handle.MembersAsync().ConfigureAwait(false)).FirstOrDefault(one => one.Person.ToString() == change.By!.Id);
            if (!isToBeIn || his?.Devices.Contains(device) != true) await handle.ApplyAsync(change).ConfigureAwait(false);
            return null;
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)   // an object that is not his, or it was said before
        {
            return !isToBeIn && his?.Devices.Contains(device) == false ? null : refused.Why;
        }
    }

    private bool IsHere(ContentHash id) => host.Journal.Contains(id, id);

    /// <summary>Why an object has not come.</summary>
    public static readonly Reject Nobody = new(RejectCode.TimedOut, "nobody who is connected has it");

    /// <summary>Object that is being fetched.</summary>
    /// <param name="Number">Which one it is, from 1.</param>
    /// <param name="Of">How many there are.</param>
    /// <param name="Name">Its name.</param>
    /// <param name="Entries">How many of its entries are here.</param>
    internal sealed record Arriving(int Number, int Of, string Name, int Entries);

    private const int TogetherMax = 64;
    private const int NumbersMax = 1_000;
}
