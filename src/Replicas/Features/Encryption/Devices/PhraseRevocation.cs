using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Revokes a device in one object, in an entry that the recovery phrase signs. Only such an entry voids the device's back-dated changes.</summary>
/// <remarks>
/// Any member, even the thief, can first copy the revocation from another object, and the rules refuse a second one after it.
/// The phrase then writes its entry beside the copies. Source: docs/protocol/private.md#rights.
/// </remarks>
internal static class PhraseRevocation
{
    /// <summary>Writes the entry, unless the object has it already, or the person is not a member.</summary>
    /// <returns>False if the entry must wait until no member is shut out.</returns>
    public static async Task<bool> WriteAsync(ObjectHandle obj, MemberSecret person, KeyId device)
    {
        var change = new AccessChange.Strikes(DeviceRevocation.Create(person, device.ToString()));
        var revoke = new MemberMessages.Decide(change) { By = person };
        if (await OwnDevices.TryApplyAsync(obj, revoke).ConfigureAwait(false) is null) return true;
        if (await HeadsBesideCopiesAsync(obj, change.ToLiteral(), person.Id).ConfigureAwait(false) is not { } heads) return true;
        var withoutKeys = new WithoutKeys(revoke.All) { By = person };
        var refusal = await OwnDevices.TryApplyAsync(obj, new ObjectMessages.At(heads, withoutKeys)).ConfigureAwait(false);
        return refusal?.Detail != MemberIsShutOut;
    }

    // Returns the latest version without the change, or null if the person's own key has written the change.
    private static async Task<Position?> HeadsBesideCopiesAsync(ObjectHandle obj, Literal change, string person)
    {
        HashSet<ContentHash> heads = [], sinceCopy = [];
        await foreach (var entry in obj.LogAsync().ConfigureAwait(false))
        {
            var payload = (Literal.Map)entry.Payload;
            bool hasChange = payload["change"] is Literal.Array changes && changes.Items.Contains(change);
            if (hasChange && payload.Text(SignedPayload.Author) == person) return null;
            if (hasChange || sinceCopy.Overlaps(entry.Header.PrevEntryHashes))
            {
                sinceCopy.Add(entry.Hash);
                continue;
            }
            heads.ExceptWith(entry.Header.PrevEntryHashes);
            heads.Add(entry.Hash);
        }
        return Position.Of([.. heads]);
    }

    /// <summary>Command that writes a change without the entries that hand out keys. Those must not be based on an earlier version.</summary>
    public sealed record WithoutKeys(Literal.Array Changes) : IMemberCommand
    {
        /// <inheritdoc cref="MemberMessages.Decide.By"/>
        public MemberSecret? By { get; init; }

        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            // The phrase's entry would confirm the people whom the thief has admitted beside the copies.
            if (new MemberRoster(members.Outer, members.Outer.Scope.Log.FrontierVersion).ShutOutMembers.Any())
                return MemberMessages.Refuse(MemberIsShutOut, out why);
            return new MemberMessages.Decide(Changes) { By = By }.Entries(members, on, out why)?.Take(1);
        }
    }

    private const string MemberIsShutOut = "first add or remove the members who are shut out";
}
