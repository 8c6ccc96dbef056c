using Hhs.Actors.Private;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Tells from a few entries whether the seals of a space with rules are a reason to decrypt it. In case of doubt, they are.</summary>
/// <param name="members">This device's view of the space.</param>
/// <param name="outline">The outline of its contents.</param>
internal sealed class SealOutline(MemberView members, ContentsOutline outline)
{
    /// <summary>Returns null if the contents are open, so that exact answers cost nothing more.</summary>
    public static SealOutline? Of(MemberView members) => members.Outline is { } outline ? new(members, outline) : null;

    /// <summary>False if this device was never appointed, or if its last seal covers all contents.</summary>
    public bool MayBeDue
    {
        get
        {
            if (FindSealers() is not { } sealers) return true;
            string[] own = [.. members.Keys.Select(key => key.Id).Intersect(sealers)];
            return own.Length > 0 && !own.Any(HasSealedAll);
        }
    }

    /// <summary>True if the latest contents of the keys that can seal are concurrent.</summary>
    public bool MayContradict
    {
        get
        {
            if (FindSealers() is not { } sealers) return true;
            var latest = sealers.Union(members.Outer.Owners.Keys).SelectMany(outline.LatestContentsOf);
            return Log.MinimalVersionOf(latest).Tips.Length > 1;
        }
    }

    /// <summary>True if the seals may contradict each other, or a device of the latest appointments may not write.</summary>
    public bool MayNeedWarning
    {
        get
        {
            if (MayContradict || FindAppointments() is not { } appointments) return true;
            var judge = members.Outer.JudgeFrom(Log.FrontierVersion);
            int[] latest = [.. Log.MinimalVersionOf(appointments.Keys).Tips];
            return latest.Any(entry => judge.Of(appointments[entry], Log.FrontierVersion) < Right.Write);
        }
    }

    /// <summary>False if all seals that a given seal does not follow certainly follow it, and each other.</summary>
    public bool MayHaveDisputeAfter(int seal)
    {
        if (FindAppointments() is not { } appointments) return true;
        var start = Log.VersionOf(seal);
        // An appointment that lists its heads can leave out a seal that its encrypted entry follows.
        if (appointments.Keys.Any(entry => !Log.Includes(start, entry) && (!Log.Precedes(seal, entry) || outline.ContentOf(entry)!.Has("on")))) return true;
        return appointments.Values.Union(members.Outer.Owners.Keys).Any(HasConcurrentContents);

        bool HasConcurrentContents(string key)
        {
            int previous = members.Outer.AuthorOf(seal) == key ? seal : 0;
            foreach (int entry in Log.EntriesBetween(start, Log.FrontierVersion, TagFilter.Of(members.Outer.Scope.Tag(PrivateTags.Author, key))))
            {
                if (Log.Precedes(previous, entry) && appointments.Keys.All(other => AreOrdered(other, entry))) previous = entry;
                else if (outline.HasContent(entry)) return true;
            }
            return false;
        }

        bool AreOrdered(int one, int other) => one == other || Log.Precedes(one, other) || Log.Precedes(other, one);
    }

    private DagLog Log => members.Outer.Scope.Log;

    private string[]? FindSealers() => FindAppointments()?.Values.ToArray();

    // Returns the device that each appointment names, or null if too many entries can be appointments. Only an owner's own key appoints.
    private Dictionary<int, string>? FindAppointments()
    {
        var obj = members.Outer;
        var byOwners = obj.Owners.Keys.SelectMany(owner => obj.EntriesTagged(Log.FrontierVersion, PrivateTags.Author, owner));
        int[] candidates = [.. byOwners.Where(outline.HasContent).Take(ContentsOutline.EntriesMax + 1)];
        if (candidates.Length > ContentsOutline.EntriesMax) return null;
        Dictionary<int, string> appointments = new() { [0] = obj.AuthorOf(0) };
        foreach (int entry in candidates)
        {
            if (outline.ContentOf(entry)?["do"] is Literal.Map operation && operation.Text("sealer") is { } device) appointments[entry] = device;
        }
        return appointments;
    }

    private bool HasSealedAll(string device)
    {
        if (outline.LatestContentsOf(device) is not [var last]) return false;
        if (Log.EntriesBetween(Log.VersionOf(last), Log.FrontierVersion).Any(outline.HasContent)) return false;
        return WholeSeal.Equals(outline.ContentOf(last));
    }

    // A seal that lists its heads covers only a part of its history.
    private static readonly Literal.Map WholeSeal = Literal.Map.Of(("do", SpacePayloads.Seal));
}
