using Hhs.Actors.Collections;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Describes saved writes for the report of a recovery.</summary>
internal static class WriteListing
{
    /// <summary>Returns false for the create entry and for a change of the permissions.</summary>
    public static bool IsWrite(ReplicatedObject source, int entry) => entry > 0 && source.Scope.PayloadOf(entry).Text("action") != ObjectAuthority.RefAdvance;

    public static IReplayRules RulesFor(ReplicatedObject source) => source is ReplicatedSpace ? new SpaceReplayRules() : new CollectionReplayRules();

    /// <summary>Describes entries by the values that their authors have written. An item's other values may have been erased since.</summary>
    public static IEnumerable<ListedWrite> Describe(ReplicatedObject source, IEnumerable<int> entries)
    {
        var rules = RulesFor(source);
        return from entry in entries
               where IsWrite(source, entry)
               from intent in rules.Read(source, entry)
               where intent is not KeyPlacement
               let write = intent.ToRejected("")
               where write is not null
               select Describe(source.Scope.Log.HashOf(entry), write);
    }

    public static ListedWrite Describe(ContentHash entry, RejectedWrite write) => new(entry, write.Key, $"{write.WithOwnValues().Item}");

    /// <summary>Returns the present items of a collection in the form of <see cref="ListedWrite"/>.</summary>
    public static IEnumerable<(string Key, string Json)> ItemsOf(ReplicatedObject source)
    {
        var at = source.Scope.Log.FrontierVersion;
        return source switch
        {
            ReplicatedRecord record => MapItems.At(record, at).All.Select(item => (item.Key, $"{LiteralReader.ReadTrusted(item.ToText())}")),
            ReplicatedLog log => log.View(at).All().Select(record => ("", $"{record.Value}")),
            ReplicatedText text => TextPayloads.SplitIntoInserts(text.View(at).Text).Select(part => ("", $"{(Literal)part}")),
            _ => [],
        };
    }
}
