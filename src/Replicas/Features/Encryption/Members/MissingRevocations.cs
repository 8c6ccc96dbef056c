using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Finds the user's devices that are revoked in the home object, but still read another object.</summary>
/// <remarks>
/// <see cref="PersonHome"/> copies revocations in the background, which is too late for the first write to an object that has just arrived.
/// The store is read only if the user's other devices in the object have changed.
/// </remarks>
internal sealed class MissingRevocations(IJournal journal, MemberView members)
{
    private DagVersion _checkedRights = DagVersion.Empty;
    private string[] _checkedDevices = [];

    /// <summary>Returns the revocations that must precede this device's next edit.</summary>
    public AccessChange[] Find()
    {
        var obj = members.Outer;
        var judge = obj.JudgeFrom(obj.Scope.Log.FrontierVersion);
        var at = judge.From;
        if (at.Tips.SequenceEqual(_checkedRights.Tips) || judge.DeviceOf(members.WritingKey.Id, at) is not var (person, _)) return [];
        var guests = obj.EntriesTagged(at, PrivateTags.Person, person).Select(obj.Claims.JoinIn).OfType<DeviceClaim>();
        var named = obj.Claims.DevicesAddedFor(person, at).Union(guests.Select(join => join.Device));
        string[] devices = [.. named.Where(device => device != members.WritingKey.Id && judge.DeviceOf(device, at)?.Person == person)];
        var missing = devices.Except(_checkedDevices).Any() ? RevokedInHome(person, devices) : [];
        if (missing.Length == 0) (_checkedRights, _checkedDevices) = (at, devices);
        return missing;
    }

    private AccessChange[] RevokedInHome(string person, string[] devices)
    {
        if (PrivateObjects.HomeIn(journal) is not { } home || home == members.Outer.Id) return [];
        var own = new KnownRevocations(journal).ReadFrom(home).Where(strike => strike.Person.KeyId.ToString() == person);
        return [.. own.IntersectBy(devices, strike => strike.Device).Select(strike => new AccessChange.Strikes(strike))];
    }
}
