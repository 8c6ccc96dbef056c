using Hhs.Actors.Objects;

namespace Hhs.Actors.Node;

/// <summary>Step of an undo while its work runs: collects the entries that this flow of control writes, through any handle.</summary>
/// <param name="writer">Whose step it is; null for a call of a page, which keeps its steps itself.</param>
internal sealed class OpenStep(Writer? writer)
{
    private static readonly AsyncLocal<OpenStep?> Ambient = new();
    private readonly OpenStep? _outer = Ambient.Value;
    private readonly Writer? _writer = writer;
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<(IObjectHost Host, ContentHash Root), List<ContentHash>> _written = [];
    private readonly TaskCompletionSource _over = new();
    private int _underWay = 1;   // the work itself, and the writes and inner steps that it has begun

    /// <summary>The writer's name; null for the peer's.</summary>
    public string? Name => _writer?.Name;

    /// <summary>The entries so far, by objects.</summary>
    public List<StepPart> Written
    {
        get
        {
            lock (_lock) return [.. _written.Select(its => new StepPart(new(its.Key.Host, its.Key.Root), [.. its.Value]))];
        }
    }

    /// <summary>The innermost step of the caller that is not over. It stays open until <see cref="Leave"/>.</summary>
    /// <param name="of">Only a step of this writer; null for any.</param>
    public static OpenStep? Enter(Writer? of = null)
    {
        var step = Ambient.Value;
        while (step is not null && !((of is null || step._writer == of) && step.TryEnter())) step = step._outer;
        return step;
    }

    /// <summary>Keeps the writes of the calling async method out of all steps: an undo must not take back what the library writes for itself.</summary>
    public static void StayOut() => Ambient.Value = null;

    /// <summary>Runs the work of a new step. Done when its writes are, also those that it has not awaited.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await JoinAsync(work).ConfigureAwait(false);
        }
        finally
        {
            await _over.Task.ConfigureAwait(false);
        }
    }

    /// <summary>Runs work within a step that was entered, and leaves it.</summary>
    public async Task<T> JoinAsync<T>(Func<Task<T>> work)
    {
        Ambient.Value = this;
        try
        {
            return await work().ConfigureAwait(false);
        }
        finally
        {
            Leave();
        }
    }

    /// <summary>The entries without those that have no undo.</summary>
    public async Task<List<StepPart>> UndoableAsync()
    {
        var parts = new List<StepPart>();
        foreach (var (root, entries) in Written)
        {
            ContentHash[] undoable = [.. entries.Except(await LastingAsync(root, entries).ConfigureAwait(false))];
            if (undoable.Length > 0) parts.Add(new(root, undoable));
        }
        return parts;
    }

    public void Add(IObjectHost host, ContentHash root, IReadOnlyList<ContentHash>? entries)
    {
        if (entries is null or []) return;
        lock (_lock)
        {
            if (!_written.TryAdd((host, root), [.. entries])) _written[(host, root)].AddRange(entries);
        }
    }

    public void Leave()
    {
        bool isLast;
        lock (_lock) isLast = --_underWay == 0;
        if (isLast) _over.SetResult();
    }

    // The writes are stored, so the step must not fail here. Its undo says what is wrong with the object.
    private static async Task<IReadOnlyList<ContentHash>> LastingAsync(ObjectHandle root, IReadOnlyList<ContentHash> entries)
    {
        var lasting = root.AskAsync<IReadOnlyList<ContentHash>>(new PatchMessages.Lasting(entries));
        await ((Task)lasting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return lasting.IsCompletedSuccessfully ? await lasting.ConfigureAwait(false) : [];
    }

    // A task that the work has started can outlive it, and still has this as its step.
    private bool TryEnter()
    {
        lock (_lock)
        {
            if (_underWay == 0) return false;
            _underWay++;
            return true;
        }
    }
}

/// <summary>Entries that a step has written into the log of one object.</summary>
internal sealed record StepPart(ObjectHandle Root, IReadOnlyList<ContentHash> Entries);
