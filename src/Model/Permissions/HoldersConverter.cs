namespace Hhs.Model.Json.Converters;

/// <summary>The JSON converter for pairs of a capability name and its holder's key id.</summary>
public sealed class HoldersConverter : TuplesConverter<(string CapName, string KeyId)>
{
    /// <inheritdoc/>
    protected override Literal.Map ToMap((string CapName, string KeyId) tuple, FieldNames names) =>
        Literal.Map.Of((names[nameof(tuple.CapName)], tuple.CapName), (names[nameof(tuple.KeyId)], tuple.KeyId));

    /// <inheritdoc/>
    protected override (string CapName, string KeyId) FromMap(Literal.Map map, FieldNames names) => (names.Text(map, "CapName"), names.Text(map, "KeyId"));
}
