using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>docs/protocol/sets.md and docs/protocol/capabilities.md#authority-of-other-objects, read literally.</summary>
internal class NaivePermissionedSet(NaiveLog log, NaiveCapabilities caps, bool hasBarrierDelete)
{
    protected Literal.Map Requirements { get; } = (Literal.Map)log.Payloads[0]["capRequirements"]!;

    protected NaiveCapabilities Caps { get; } = caps;

    protected bool HasBarrierDelete { get; } = hasBarrierDelete;

    public NaiveLog Log { get; } = log;

    public virtual ulong RefVersion(ulong at, ulong from)
    {
        ulong version = 0;
        foreach (int entry in Log.Cover(at, IsAdvance).Concat(Log.ConcurrentCover(from, at, IsAdvance))) version |= VersionIn(Log.Payloads[entry]);
        return version == 0 ? 1 : version;
    }

    protected ulong VersionIn(Literal.Map advance)
    {
        ulong version = 0;
        foreach (var (hash, _) in ((Literal.Map)advance["refVersion"]!).Entries) version |= NaiveLog.Bit(Caps.Log.Hashes.IndexOf(ContentHash.Parse(hash)));
        return version;
    }

    protected bool IsAdvance(int entry) => Log.Payloads[entry].Text("action") == "ref-advance";

    public virtual bool IsAuthorized(int entry, ulong from)
    {
        var payload = Log.Payloads[entry];
        if (payload.Text("action") == "create" || Requirements.Text(payload.Text("action")!) is not { } cap) return true;
        return Caps.Has(payload.Text("author")!, cap, RefVersion(NaiveLog.Bit(entry), from), RefVersion(from, from));
    }

    public virtual bool Has(ContentHash element, ulong at, ulong from)
    {
        foreach (int entry in Log.Cover(at, e => IsAbout(e, element) && IsAuthorized(e, from)))
        {
            if (IsDelete(entry)) continue;
            if (!HasBarrierDelete || Log.ConcurrentCover(from, NaiveLog.Bit(entry), e => IsAbout(e, element) && IsBarrier(e) && IsAuthorized(e, from)).Length == 0) return true;
        }
        return !HasBarrierDelete && Log.ConcurrentCover(from, at, e => IsAbout(e, element) && IsBarrier(e) && IsAuthorized(e, from)).Any(e => !IsDelete(e));
    }

    protected bool IsDelete(int e) => Log.Payloads[e].Text("action") == "delete";

    protected bool IsBarrier(int e) => Log.Payloads[e]["barrier"] == Literal.Boolean.True;

    protected bool IsAbout(int e, ContentHash element) => Log.Payloads[e].Text("action") switch
    {
        "add" => CanonicalJson.Hash(Log.Payloads[e]["element"]!) == element,
        "delete" => Log.Payloads[e].Text("elementHash") == element.ToString(),
        "create" => NaiveCapabilities.Texts(Log.Payloads[e]["initialElements"]).Any(i => CanonicalJson.Hash(i) == element),
        _ => false,
    };

    public virtual bool Accepts(Literal.Map payload, ulong at)
    {
        string author = payload.Text("author")!, action = payload.Text("action")!;
        ulong version = RefVersion(at, at);
        if (action != "ref-advance") return Requirements.Text(action) is not { } cap || Caps.Has(author, cap, version, version);
        return IsForward(VersionIn(payload), at) && MayAdvance(author, version, version);
    }

    protected bool IsForward(ulong advanced, ulong at) => NaiveLog.Entries(at).All(tip =>
        (Caps.Log.History(RefVersion(NaiveLog.Bit(tip), NaiveLog.Bit(tip))) & ~Caps.Log.History(advanced)) == 0);

    protected bool MayAdvance(string author, ulong at, ulong from) => (Requirements["refAdvanceCreators"] != Literal.Boolean.False && Caps.IsCreator(author))
        || NaiveCapabilities.Texts(Requirements["refAdvance"]).Any(cap => Caps.Has(author, cap, at, from));
}
