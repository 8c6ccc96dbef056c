using Hhs.Model.Settling;
using Hhs.Model.Types.Ruled;

namespace Hhs.Groups;

/// <summary>A write that a view knows, with all about it that outlasts a <see cref="ViewLog"/>.</summary>
internal sealed class KnownWrite(GroupWrite write)
{
    public GroupWrite Write { get; set; } = write;

    /// <summary>The final verdict, or null while the write is pending.</summary>
    public SettledVerdict? Verdict { get; set; }

    /// <summary>The value of <see cref="KnownWrites.VerdictCount"/> when the write became final.</summary>
    public long FinalPlace { get; set; }

    public bool IsInReview { get; set; }

    /// <summary>For an own write, the items that it updates or increments, as they were when it was first shown.</summary>
    public Dictionary<string, ItemMap>? Seen { get; set; }

    /// <summary>The items that the write names in its operations.</summary>
    public IEnumerable<(string Map, string Key)> Items =>
        ((Write.Transaction["ops"] as Literal.Array)?.Items.ToArray() ?? []).Cast<Literal.Map>()
            .Select(operation => (operation.Text("member")!, RuledPayloads.KeyOf((Literal.Map)operation["payload"]!)))
            .Distinct();
}
