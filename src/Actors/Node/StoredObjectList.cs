using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Node;

/// <summary>Ids and entry counts of stored objects. In JSON, each is an object with <c>Id</c> and <c>Entries</c>.</summary>
[JsonConverter(typeof(Converter))]
public sealed class StoredObjectList : ReadOnlyCollection<(ContentHash Id, long Entries)>
{
    /// <summary>Copies a list. Newtonsoft.Json, the default serializer of Akka.NET, needs a public constructor to read one.</summary>
    public StoredObjectList(IList<(ContentHash Id, long Entries)> objects) : base([.. objects])
    {
    }

    /// <summary>Converts the list to and from JSON. It is public so that source-generated JSON code can use it.</summary>
    public sealed class Converter : FormConverter<StoredObjectList>
    {
        /// <inheritdoc/>
        protected override Literal ToLiteral(StoredObjectList value, FieldNames names) =>
            new Literal.Array([.. value.Select(each => Literal.Map.Of((names["Id"], each.Id.ToString()), (names["Entries"], (double)each.Entries)))]);

        /// <inheritdoc/>
        protected override StoredObjectList FromLiteral(Literal literal, FieldNames names) =>
            new([.. FieldNames.ObjectsIn(literal).Select(map => (names.Hash(map, "Id"), (long)names.Whole(map, "Entries")))]);
    }
}
