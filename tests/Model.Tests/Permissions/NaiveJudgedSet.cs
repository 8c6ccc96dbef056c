using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>The same pages, read literally for rule sets that judge ref-advances, and barrier deletes by the version.</summary>
internal sealed class NaiveJudgedSet(NaiveLog log, NaiveCapabilities caps, bool hasBarrierDelete) : NaivePermissionedSet(log, caps, hasBarrierDelete)
{
    private readonly Dictionary<(int, ulong), bool> _live = [];

    public override ulong RefVersion(ulong at, ulong from) => Imports(at, from, IsAdvance);

    public override bool IsAuthorized(int entry, ulong from)
    {
        var payload = Log.Payloads[entry];
        if (payload.Text("action") == "create" || Requirements.Text(payload.Text("action")!) is not { } cap) return true;
        ulong version = Imports(NaiveLog.Bit(entry), from, advance => IsAdvance(advance) && IsLive(advance, from));
        return Caps.Has(payload.Text("author")!, cap, version, RefVersion(from, from));
    }

    public override bool Has(ContentHash element, ulong at, ulong from)
    {
        int[] latest = Log.Cover(at, entry => IsAbout(entry, element) && IsAuthorized(entry, from));
        bool hasBarrier = Beside(at, from, entry => IsAbout(entry, element) && IsBarrier(entry) && IsAuthorized(entry, from)) != 0;
        if (latest.All(IsDelete)) return !HasBarrierDelete && hasBarrier;
        return !HasBarrierDelete || (!latest.Any(IsDelete) && !hasBarrier);
    }

    public override bool Accepts(Literal.Map payload, ulong at)
    {
        if (payload.Text("action") == "delete" && HasBarrierDelete && payload["barrier"] != Literal.Boolean.True) return false;
        if (payload.Text("action") != "ref-advance") return base.Accepts(payload, at);
        ulong imported = VersionIn(payload);
        return Caps.Log.MinimalCover(imported) == imported && IsForward(imported, at) && MayAdvance(payload.Text("author")!, imported, imported);
    }

    private bool IsLive(int advance, ulong from)
    {
        if (_live.TryGetValue((advance, from), out bool isLive)) return isLive;
        ulong imported = VersionIn(Log.Payloads[advance]), refFrom = RefVersion(from, from);
        string author = Log.Payloads[advance].Text("author")!;
        ulong above = Beside(NaiveLog.Bit(advance), from, other => IsAdvance(other) && IsAbove(VersionIn(Log.Payloads[other]), imported) && IsLive(other, from));
        ulong version = NaiveLog.Entries(above).Aggregate(imported, (all, other) => all | VersionIn(Log.Payloads[other]));
        return _live[(advance, from)] = MayAdvance(author, Caps.Log.MinimalCover(version), refFrom);
    }

    private bool IsAbove(ulong version, ulong other) => Caps.Log.History(version) is var above && Caps.Log.History(other) is var below && above != below && (below & ~above) == 0;

    private ulong Imports(ulong at, ulong from, Func<int, bool> passes)
    {
        ulong version = 0;
        foreach (int advance in Log.Cover(at, passes).Concat(NaiveLog.Entries(Beside(at, from, passes)))) version |= VersionIn(Log.Payloads[advance]);
        return version == 0 ? 1 : Caps.Log.MinimalCover(version);
    }

    // The highest of those that a version lacks, and that lack a tip of it.
    private ulong Beside(ulong at, ulong from, Func<int, bool> passes)
    {
        ulong found = 0;
        foreach (int entry in NaiveLog.Entries(Log.History(from) & ~Log.History(at)))
        {
            if ((at & ~Log.History(NaiveLog.Bit(entry))) != 0 && passes(entry)) found |= NaiveLog.Bit(entry);
        }
        return Log.MinimalCover(found);
    }
}
