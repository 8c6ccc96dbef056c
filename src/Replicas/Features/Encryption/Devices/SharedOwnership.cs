using System.Runtime.CompilerServices;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Creates private objects that this device's user owns together with others. Source: docs/peer-to-peer/sharing.md#several-owners.</summary>
/// <param name="host">The device.</param>
internal sealed class SharedOwnership(IPersonHost host)
{
    /// <summary>Creates an object, and gives it a name. The device on each owner card becomes a member.</summary>
    /// <param name="name">The local name.</param>
    /// <param name="create">The create payload of the contents.</param>
    /// <param name="ownerCards">The owner cards of the other owners. Several may belong to one person.</param>
    /// <param name="cancel">Cancels the call before anything is stored.</param>
    /// <param name="begun">Gets the new id. With the same box, a repeated call recognizes the object of its interrupted attempt.</param>
    /// <exception cref="HhsException">The name is invalid or taken, the type cannot be private, a card is invalid, or there are too many owners.</exception>
    public async Task<ObjectHandle> CreateAsync(
        string name, Literal.Map create, IEnumerable<string> ownerCards, CancellationToken cancel, StrongBox<ContentHash>? begun = null)
    {
        if (LocalNames.WhyInvalid(name) is { } invalid) throw HhsException.Invalid(invalid);
        bool isTaken = new LocalNames(host.Journal).TryFind(name, out var named);
        if (isTaken && named == begun?.Value) return await host.FollowAsync(named).ConfigureAwait(false);
        if (isTaken)
            throw HhsException.Invalid($"'{name}' exists already, and owners are fixed when an object is created: choose another name");
        var handle = await CreateUnnamedAsync(create, ownerCards, cancel, begun).ConfigureAwait(false);
        // The name comes last, so that an interrupted call can be repeated.
        await host.NameAsync(name, handle.Id).ConfigureAwait(false);
        await OwnNotes.Of(handle).UpdateHomeAsync().ConfigureAwait(false);
        return handle;
    }

    private async Task<ObjectHandle> CreateUnnamedAsync(
        Literal.Map create, IEnumerable<string> ownerCards, CancellationToken cancel, StrongBox<ContentHash>? begun)
    {
        if (PrivateObjects.WhyNotPrivate(create, TypeRegistry.BuiltIn) is { } why) throw new HhsException(why);
        OwnerCard[] cards = [.. ownerCards.Select(Parse)];
        var user = new DeviceUser(host.Journal, host.Identity);
        var own = user.GetOrCreate().Card.Person;
        Literal.Map[] others = [.. cards.Where(one => !one.Card.Person.Equals(own)).DistinctBy(one => one.Card.Person.KeyId).Select(one => one.Owner)];
        if (others.Length >= OwnersMax) throw HhsException.Invalid($"an object has at most {OwnersMax} owners, including you");
        cancel.ThrowIfCancellationRequested();

        var first = Entry.Make(user.Seal(create, others), Position.Empty);
        begun?.Value = first.Hash;
        await host.ImportAsync(first.Hash, [first]).ConfigureAwait(false);
        var objects = (await host.FollowAsync(first.Hash).ConfigureAwait(false)).Host;
        var handle = new ObjectHandle(objects, first.Hash) { TypeId = create.Text("type") ?? "" };
        foreach (var one in cards) await handle.AddAsync(one.Card, MemberRight.Read, CancellationToken.None).ConfigureAwait(false);
        return handle;
    }

    private static OwnerCard Parse(string text) => OwnerCard.Read(text)
        ?? throw HhsException.Invalid($"an owner card is mistyped or incomplete. It begins with {OwnerCard.Prefix}, and a device's card is not enough");

    private const int OwnersMax = 8;
}
