using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Spaces;

/// <summary>
/// A list of pairs of seals that contradict each other. A seal is an entry that makes earlier transactions final.
/// In JSON, each pair is an object with <c>One</c> and <c>Other</c>.
/// </summary>
[JsonConverter(typeof(Converter))]
public sealed class EquivocationList : ReadOnlyCollection<(ContentHash One, ContentHash Other)>
{
    /// <summary>Copies a list. Newtonsoft.Json, the default serializer of Akka.NET, needs a public constructor to read one.</summary>
    public EquivocationList(IList<(ContentHash One, ContentHash Other)> pairs) : base([.. pairs])
    {
    }

    /// <summary>The JSON converter of the list. It is public only so that source-generated JSON code can use it.</summary>
    public sealed class Converter : FormConverter<EquivocationList>
    {
        /// <inheritdoc/>
        protected override Literal ToLiteral(EquivocationList value, FieldNames names) =>
            new Literal.Array([.. value.Select(pair => Literal.Map.Of((names["One"], pair.One.ToString()), (names["Other"], pair.Other.ToString())))]);

        /// <inheritdoc/>
        protected override EquivocationList FromLiteral(Literal literal, FieldNames names) =>
            new([.. FieldNames.ObjectsIn(literal).Select(map => (names.Hash(map, "One"), names.Hash(map, "Other")))]);
    }
}
