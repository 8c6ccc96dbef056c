using System.Globalization;
using Hhs.Actors.Journal;
using Hhs.Model.Json;

namespace Hhs.Actors.Parts;

/// <summary>Changes that were written here on a false state, and that the true log refuses. They are kept until the object is deleted.</summary>
/// <remarks>They were acknowledged, so they are kept for people to write again. The log cannot hold them: each is a setting with its operation.</remarks>
internal sealed class SetAsideChanges(IJournal journal, ContentHash id)
{
    /// <summary>Their operations, in the order in which they were written.</summary>
    public IReadOnlyList<Literal> All =>
        [.. journal.Settings(Prefix).Select(kept => LiteralReader.TryRead(kept.Value.Span, out var operation, out _) ? operation : null).OfType<Literal>()];

    /// <summary>Keeps them. The same list can be given again after a crash.</summary>
    public void Keep(IEnumerable<Literal> operations)
    {
        foreach (var (i, operation) in operations.Index())
            journal.PutSetting(Prefix + i.ToString("d10", CultureInfo.InvariantCulture), JsonText.Write(operation));
    }

    private string Prefix => $"{StoreKeys.SetAside}{id}/";
}
