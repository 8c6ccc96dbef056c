using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Reads single items of a map at any version, without moving the cache in <see cref="MapItems"/>.</summary>
internal static class ItemHistory
{
    public static ItemFields FieldsOf(ReplicatedRecord record, RecordView view, string key) =>
        new(view.SummedCandidates, key, PropertyNameIndex.NamesOf(record, key), view);

    public static bool Exists(RecordView view, string key) => new ItemFields(view.Candidates, key, []).Itself is not null;
}
