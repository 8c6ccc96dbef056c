using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Set;

namespace Hhs.Hosting;

/// <summary>Shows a space's records, sets and registers alike: as fields whose last write wins. A null value is a removal.</summary>
/// <remarks>A set has a field for the hash of each element, and a register has one field without a name.</remarks>
internal static class MemberValues
{
    public static IEnumerable<(string Field, Literal? Value)> WrittenBy(Literal.Map operation, MemberState? state) => state switch
    {
        RecordState => RecordPayloads.FieldsOf(operation).Select(field => (field, (operation["fields"] as Literal.Map)?[field])),
        RegisterState => [("", operation["value"])],
        SetState when operation["element"] is { } element => [($"{CanonicalJson.Hash(element)}", element)],
        SetState when ContentHash.TryParse(operation.Text("elementHash"), out var hash) => [($"{hash}", null)],
        _ => [],
    };

    public static Literal? Read(MemberState state, string field) => state switch
    {
        RegisterState register => register.View.Value,
        SetState set => set.Elements().FirstOrDefault(element => $"{CanonicalJson.Hash(element)}" == field),
        _ => ((RecordState)state).Value(field),
    };

    public static Literal.Map Write(MemberState state, string field, Literal? value) => state switch
    {
        RegisterState => value is null ? RegisterPayloads.Clear : RegisterPayloads.Set(value),
        SetState => value is null ? SetPayloads.Delete(ContentHash.Parse(field)) : SetPayloads.Add(value),
        _ => value is null ? RecordPayloads.Remove(field) : RecordPayloads.Set((field, value)),
    };
}
