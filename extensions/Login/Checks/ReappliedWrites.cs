using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The ignored writes that a restored server has applied again. They count, so they must be neither listed as rejected nor replayed.</summary>
internal sealed class ReappliedWrites
{
    private readonly HashSet<string> _ids = new(StringComparer.Ordinal);
    private (int From, int To) _searched = (int.MaxValue, 0);

    public int Count => _ids.Count;

    /// <summary>Finds the corrections that follow an entry. Each later entry is read once, and only if the server has signed it.</summary>
    public void SearchAfter(ReplicatedObject target, int ignored)
    {
        if (target is not GuardedObject guarded) return;
        if (ignored < _searched.From) _searched = (ignored, ignored);
        for (; _searched.To < target.Scope.Log.Count; _searched.To++)
        {
            int entry = _searched.To;
            bool isByServer = KeyId.TryParse(guarded.AuthorOf(entry) ?? "", out var author) && target.IsAdministeredBy(author);
            if (isByServer && Corrections.IsCorrection(target, entry)) _ids.Add(WriteIds.Of(target, entry));
        }
    }

    /// <summary>Like <see cref="Contains"/>, but first searches the whole log.</summary>
    public bool Includes(ReplicatedObject target, int entry)
    {
        SearchAfter(target, 1);
        return Contains(target, entry);
    }

    public bool Contains(ReplicatedObject target, int entry) => _ids.Count > 0 && _ids.Contains(WriteIds.Of(target, entry));
}
