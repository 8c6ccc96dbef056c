namespace Hhs.Model;

/// <summary>Finds the removals of members, devices, links and rights after which a private object needs a new key.</summary>
/// <remarks>
/// The old key must go even if the log shows no outsider who has it. A former manager could still hand it out, or a peer that lacks the removal.
/// Source: docs/protocol/private.md#whose-key.
/// </remarks>
internal sealed class RotationTriggers(PrivateObject obj, RightsJudge judge)
{
    private readonly DagVersion _at = judge.From;

    /// <summary>Returns true if there is such a removal outside the history of an entry.</summary>
    public bool HasAnySince(int entry)
    {
        var known = obj.Scope.Log.VersionOf(entry);
        return RightsJudge.RevocationTags.Any(tag => obj.EntriesWithKey(known, _at, tag).Any(later => RequiresNewKey(later, tag)));
    }

    private bool RequiresNewKey(int entry, string tag)
    {
        if (tag == PrivateTags.RevokedDevice) return obj.Scope.TagsOf(entry, tag).Any(strike => RevokesPossibleHolder(entry, strike.Value));
        if (judge.Counts(entry)) return true;
        var removed = obj.Scope.TagsOf(entry, PrivateTags.TakenOf(Right.Read)).Select(taken => taken.Value);
        return removed.Any(person => Reads(person) && judge.KeyPolicy.Disputes.IsShutOut(person));
    }

    private bool RevokesPossibleHolder(int entry, string strike)
    {
        var (device, person) = PrivateTags.ParseRevokedDevice(strike);
        bool isKnown = obj.Claims.Of(device, _at).Any(claim => claim.Person == person);
        // A removed member can add and revoke devices without end.
        if (isKnown) return Reads(person) || judge.Of(obj.AuthorOf(entry), _at) >= Right.Read;
        // An unknown device can have the key, if the entry that added it was lost with a disk. But anybody can invent devices.
        return Reads(person) && StrikesByPerson[person] <= TrustedRevocationsMax;
    }

    private Dictionary<string, int> StrikesByPerson =>
        field ??= obj.Scope.TagsWithKey(PrivateTags.RevokedDevice).CountBy(tag => PrivateTags.ParseRevokedDevice(tag.Value).Person).ToDictionary();

    private bool Reads(string person) => judge.OfPerson(person, _at) >= Right.Read;

    // A person who has revoked more devices than this can no longer force a new key by revoking an unknown device.
    private const int TrustedRevocationsMax = 16;
}
