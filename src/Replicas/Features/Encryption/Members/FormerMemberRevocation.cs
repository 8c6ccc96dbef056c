namespace Hhs.Replicas;

/// <summary>Command that revokes a device of a former member. Otherwise the device would get keys as soon as a manager adds her again.</summary>
/// <remarks>Only members can write, so the entry is based on a version in which she was one. Source: docs/protocol/private.md#home.</remarks>
/// <param name="Strike">The revocation, in its payload form.</param>
internal sealed record FormerMemberRevocation(Literal.Map Strike) : IMemberCommand
{
    /// <inheritdoc cref="MemberMessages.Decide.By"/>
    public MemberSecret? By { get; init; }

    /// <summary>Returns the version to write on. It has all entries of the person's devices, so that the revocation voids none of them.</summary>
    public DagVersion VersionIn(PrivateObject obj)
    {
        var log = obj.Scope.Log;
        var latest = log.FrontierVersion;
        string person = Read().Person.KeyId.ToString();
        var written = obj.DevicesNamedBy(person, latest).SelectMany(device => obj.EntriesTagged(latest, PrivateTags.Author, device));
        var cards = obj.EntriesTagged(latest, PrivateTags.Person, person);
        return log.MinimalVersionOf([0, .. written.Union(cards).Union(obj.GrantsTo(person, Right.Read, latest)).Where(entry => entry > 0)]);
    }

    /// <inheritdoc/>
    public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
    {
        why = default;
        var (obj, strike) = (members.Outer, Read());
        string person = strike.Person.KeyId.ToString();
        string struck = PrivateTags.RevokedDeviceValue(strike.Device, person);
        if (obj.EntriesTagged(obj.Scope.Log.FrontierVersion, PrivateTags.RevokedDevice, struck).Count > 0) return [];
        if (obj.JudgeFrom(on()).OfPerson(person, on()) == Right.None) return [];
        // Further entries would hand out keys to the members of the earlier version.
        return new MemberMessages.Decide(new AccessChange.Strikes(strike)) { By = By }.Entries(members, on, out why)?.Take(1);
    }

    private DeviceRevocation Read() => DeviceRevocation.Read(Strike, isVerified: true)!;
}
