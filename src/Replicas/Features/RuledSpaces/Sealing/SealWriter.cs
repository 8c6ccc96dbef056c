using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Private;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Writes the seals and appointments of a space with rules, always on the latest version.</summary>
/// <remarks>
/// Concurrent seals contradict each other. So a seal always follows the previous seals, even if that leaves no room for all other heads.
/// Further seals then cover those. "Outer" means the encrypted log, and "inner" the decrypted log. Source: docs/protocol/private.md#reading.
/// </remarks>
/// <param name="local">The private object.</param>
/// <param name="space">Its decrypted contents.</param>
internal sealed class SealWriter(LocalObject local, RuledSpace space)
{
    private readonly MemberView _members = local.Members!;

    /// <summary>Returns the writer for an object, or null if this device cannot read the object as a space with rules.</summary>
    public static SealWriter? Of(LocalObject local) =>
        local.Members is { TypeId: RuledSpaceType.Id } members ? new(local, RuledSpace.Of(members.Contents)!) : null;

    /// <summary>Like <see cref="Of"/>, but returns null instead of decrypting a space in which this device has nothing to seal.</summary>
    public static SealWriter? IfNeeded(LocalObject local)
    {
        if (local.Members is not { TypeId: RuledSpaceType.Id } members) return null;
        return SealOutline.Of(members) is { MayBeDue: false } ? null : Of(local);
    }

    /// <summary>True if this device is the sealer, may seal now, and has a reason to.</summary>
    public bool IsDue => WhyNotSealer(out _) is null && space.UnsealedAt(Latest) > 0 && !HaveSealsAnsweredEachOther();

    /// <summary>Returns the sealer and its backlog at a version of the outer log.</summary>
    public SealerStatus StatusAt(DagVersion version)
    {
        var at = _members.At(version)!.Value.At;
        string device = space.SealerAt(at);
        var judge = Outer.JudgeFrom(version);
        string person = judge.DeviceOf(device, version)?.Person ?? Outer.CardOf(device, version)?.Person.KeyId.ToString() ?? device;
        bool mayWrite = judge.Of(device, version) >= Right.Write;
        return new(KeyId.Parse(device), KeyId.Parse(person), OwnKey(device) is not null, mayWrite, space.UnsealedAt(at));
    }

    /// <summary>Writes as many seals as it takes to cover all decrypted entries. Returns the reason for a refusal, or null on success.</summary>
    public Reject? Seal(LocalObject.Batch batch)
    {
        if (WhyNotSealer(out var key) is { } why) return why;
        foreach (int passedOver in SealPlan.PassedOverSeals(space, Latest))
        {
            if (SealPart(key!, [passedOver], batch) is { } refusal) return refusal;
        }
        foreach (int[] part in EarlierParts().Append([.. Latest.Tips]))
        {
            if (SealPart(key!, part, batch) is { } refusal) return refusal;
        }
        return null;
    }

    /// <summary>Writes an appointment. Returns the reason for a refusal, or null on success.</summary>
    /// <param name="command">Names the new sealer, and holds the key of an owner's recovery phrase.</param>
    /// <param name="batch">Appends the entries.</param>
    public Reject? Appoint(SealMessages.Appoint command, LocalObject.Batch batch)
    {
        var (device, owner) = (command.Device, command.By);
        if (owner is null || !Outer.Owners.ContainsKey(owner.Id)) return Invalid("only the recovery phrase of an owner of this space can appoint a sealer");
        if (device.Length == 0 || OwnKey(device) is not null) device = _members.WritingKey.Id;
        var member = MemberList.Of(Outer, OuterLog.FrontierVersion).Member(device);
        if (member is null) return Invalid($"{device} cannot be the sealer: it is not a device of a member, as far as this device knows");
        if (member.Person == device) return Invalid($"{device} is a person: appoint one of this person's devices ({string.Join(", ", member.Devices)})");
        if (Outer.JudgeFrom(OuterLog.FrontierVersion).Of(device, OuterLog.FrontierVersion) < Right.Write)
            return Invalid($"{device} cannot be the sealer, because it may not write");
        // The phrase gets a view of its own, so that the device's lasting view never holds it.
        var phrase = new MemberView(Outer, owner, [.. _members.Keys]);
        if (MissesSeal(_members) && MissesSeal(phrase)) return UnreadSeal;
        // A reader can have made a key that opens only for the phrase, and the sealer would wait forever for an appointment under that key.
        if (AppendAll(phrase.RenewKey, ChooseOuterHeads(ChooseInnerHeads(Latest)), batch) is { } refusal) return refusal;
        // A new key carries a limited number of old ones, so the appointment builds on the entries that a device can read now.
        if (MissesSeal(_members)) return UnreadSeal;
        bool hasNewKey = Outer.KeyPolicyAt(OuterLog.FrontierVersion).RecipientOf(_members.WritingKey.Id) is not null;
        return Append(hasNewKey ? _members : phrase, owner, RuledPayloads.Appoint(device), CoveredBy(command), batch);

        bool MissesSeal(MemberView view) => command.ChecksUnreadSeals && MayHaveUnreadSeal(space.SealerAt(Latest), view);
    }

    private PrivateObject Outer => _members.Outer;

    private DagLog OuterLog => Outer.Scope.Log;

    private DagLog Inner => space.Space.Scope.Log;

    private DagVersion Latest => _members.At(OuterLog.FrontierVersion)!.Value.At;

    private MemberSecret? OwnKey(string device) => _members.Keys.FirstOrDefault(key => key.Id == device);

    private Reject? WhyNotSealer(out MemberSecret? key)
    {
        string sealer = space.SealerAt(Latest);
        key = OwnKey(sealer);
        if (key is null) return Invalid($"only the sealer may seal this space, which is the device {sealer}. An owner can appoint another device");
        if (Outer.JudgeFrom(OuterLog.FrontierVersion).Of(sealer, OuterLog.FrontierVersion) < Right.Write)
            return Invalid($"the key that was appointed as the sealer may no longer write: {MessageHints.AppointSealer}");
        if (!MayHaveUnreadSeal(sealer, _members)) return null;
        return Invalid("an earlier seal may be among the entries that this device cannot decrypt yet: sync, and try again");
    }

    // An appointment is a seal too, and another device may be sealing or appointing at the same time.
    // So it leaves unsealed changes to the new sealer, which first syncs. A space without other devices has no such race.
    private DagVersion CoveredBy(SealMessages.Appoint appointment)
    {
        if (space.UnsealedAt(Latest) == 0) return Latest;
        var devices = MemberList.Of(Outer, OuterLog.FrontierVersion).Persons.SelectMany(person => person.Devices);
        if (appointment.LeavesChangesUnsealed && devices.Any(device => OwnKey(device) is null)) return WithSeals([]);
        return EarlierParts() is [var first, ..] ? WithSeals(first) : Latest;
    }

    // A seal that an appointment has passed over will never count. So a new appointment ends the wait for a key that never arrives.
    private bool MayHaveUnreadSeal(string sealer, MemberView view)
    {
        int[] unread = [.. Outer.Owners.Keys.Append(sealer).SelectMany(view.WaitingEntriesOf)];
        if (unread.Length == 0) return false;
        var appointments = Inner.Cover(Latest, ReplicatedSpace.Seals, seal => IsByOwner(OuterEntryOf(seal)));
        var appointed = OuterLog.VersionOf([.. appointments.Select(OuterEntryOf)]);
        return unread.Any(entry => !OuterLog.Includes(appointed, entry));
    }

    // Two machines with one key both try to end their contradiction, and so make the next one. Only new contents are a reason to try again.
    private bool HaveSealsAnsweredEachOther()
    {
        int[] seals = [.. space.LatestSeals(Latest)];
        if (seals.Length < 2) return false;
        var covered = seals.SelectMany(seal => Inner.PrevOf(seal).ToArray());
        var uncovered = Inner.EntriesBetween(Inner.VersionOf(seals), Latest);
        return covered.Concat(uncovered).All(entry => Inner.TagsOf(entry).Contains(ReplicatedSpace.SealTag));
    }

    private IReadOnlyList<int[]> EarlierParts() => SealPlan.EarlierParts(space, Latest, OuterEntryOf);

    // A device's seal also follows its own seals that an appointment has passed over.
    private DagVersion WithSeals(int[] heads)
    {
        var latest = Latest;
        var counting = Inner.MinimalVersionOf(space.LatestSeals(latest).Append(0));
        var passedOver = Inner.EntriesBetween(counting, latest, ReplicatedSpace.Seals).Where(seal => local.MayBeOwn(OuterEntryOf(seal)));
        return Inner.MinimalVersionOf(heads.Union(counting.Tips.ToArray()).Union(passedOver));
    }

    private Reject? SealPart(MemberSecret key, int[] heads, LocalObject.Batch batch)
    {
        var covered = WithSeals(heads);
        do
        {
            if (Append(_members, key, SpacePayloads.Seal, covered, batch) is { } refusal) return refusal;
            covered = WithSeals(heads);
        }
        while (covered.Tips.Length > 1);
        return null;
    }

    private Reject? Append(MemberView view, MemberSecret key, Literal.Map seal, DagVersion covered, LocalObject.Batch batch)
    {
        var heads = ChooseInnerHeads(covered);
        bool isPart = !Inner.Includes(covered, Latest);
        if (AppendAll(on => view.EntriesBy(key, seal, Inner.PositionOf(heads), isPart, on), ChooseOuterHeads(heads), batch) is { } refusal) return refusal;
        return Inner.PositionOf(Latest).Contains(batch.Last) ? null : Invalid("this device cannot read its own seal");
    }

    private Reject? AppendAll(Func<Func<DagVersion>, IEnumerable<Literal.Map>> payloads, DagVersion on, LocalObject.Batch batch)
    {
        foreach (var payload in payloads(() => on))
        {
            int entry = batch.Append(payload, on, out var why);
            if (entry < 0) return why;
            on = OuterLog.VersionOf(entry);
        }
        return null;
    }

    // The oldest heads go first, so that new ones cannot keep them unsealed.
    private DagVersion ChooseInnerHeads(DagVersion covered)
    {
        int countMax = Math.Max(2, local.TipsMax / 2);
        if (covered.Tips.Length <= countMax) return covered;
        return Inner.MinimalVersionOf(space.LatestSeals(covered).Union(covered.Tips.ToArray()).Take(countMax));
    }

    // The remaining room goes to removals first. Without them, the seal would make a removed member's writes final.
    private DagVersion ChooseOuterHeads(DagVersion innerHeads)
    {
        var latest = OuterLog.FrontierVersion;
        if (latest.Tips.Length <= local.TipsMax) return latest;
        var others = Outer.LimitHeads(latest, local.TipsMax - innerHeads.Tips.Length, local.LastOwnEntry);
        return OuterLog.MinimalVersionOf(innerHeads.Tips.ToArray().Select(OuterEntryOf).Union(others.Tips.ToArray()));
    }

    private bool IsByOwner(int outerEntry) => Outer.Owners.ContainsKey(Outer.AuthorOf(outerEntry));

    private int OuterEntryOf(int innerEntry) =>
        OuterLog.TryIndex(Inner.HashOf(innerEntry), out int number) ? number : throw new UnreachableException("a decrypted entry has no encrypted one");

    private static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);

    private static readonly Reject UnreadSeal = Invalid(
        "this device cannot decrypt some entries of the sealer yet, and an appointment could undo the changes that they have made final. "
        + $"Try again when a member with the key has been online. If none will be, {MessageHints.ForceAppointment}");
}
