using Hhs.Model.Json.Converters;

namespace Hhs.Peer;

/// <summary>
/// Converts <see cref="SyncState.Rejected"/> to and from JSON objects with <c>Before</c> and <c>Version</c>.
/// The class is public only because source-generated JSON serializers must be able to access it.
/// </summary>
public sealed class RejectedWritesConverter : TuplesConverter<(Position Before, Position Version)>
{
    /// <inheritdoc/>
    protected override Literal.Map ToMap((Position Before, Position Version) tuple, FieldNames names) =>
        Literal.Map.Of((names["Before"], PositionConverter.Write(tuple.Before)), (names["Version"], PositionConverter.Write(tuple.Version)));

    /// <inheritdoc/>
    protected override (Position Before, Position Version) FromMap(Literal.Map map, FieldNames names) =>
        (PositionConverter.Read(names.Get<Literal.Array>(map, "Before")), PositionConverter.Read(names.Get<Literal.Array>(map, "Version")));
}
