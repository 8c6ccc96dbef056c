using Hhs.Actors.Attachments;

namespace Hhs.Hosting;

/// <summary>Finds the file references that each entry of one log adds. Pass it the entries in the log's order.</summary>
/// <remarks>
/// An edit of an item writes the item's references again, and a transaction's precondition can quote them.
/// Only the writer who first put a reference into the item vouches for it. Otherwise any later edit would make a stolen reference valid.
/// </remarks>
internal sealed class NewReferences
{
    private readonly HashSet<(string? Member, string Item, ContentHash File)> _earlier = [];

    /// <summary>Returns the files and previews that a valid payload adds to a collection, or to the members of a space.</summary>
    public List<ContentHash> In(Literal.Map payload) => [.. In(payload, member: null)];

    private IEnumerable<ContentHash> In(Literal.Map operation, string? member)
    {
        if (operation["ops"] is Literal.Array transaction) return transaction.Items.ToArray().OfType<Literal.Map>().SelectMany(part => In(part, member));
        if (operation.Text("member") is { } name && operation["payload"] is Literal.Map ofMember) return In(ofMember, name);
        if (operation["fields"] is not Literal.Map fields) return FilesIn(operation);
        return fields.Entries.ToArray().SelectMany(written =>
            FilesIn(written.Value).Where(file => _earlier.Add((member, ItemLayout.ParseField(written.Key).Key ?? written.Key, file))));
    }

    private static IEnumerable<ContentHash> FilesIn(Literal value) =>
        Attachment.FindIn(value).SelectMany(one => new[] { one, one.Preview }).OfType<Attachment>().Select(file => file.Id);
}
