using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// An undo step that is in progress: a set of writes that will be undone together.
/// It collects the entries that the current async flow writes through any handle.
/// </summary>
/// <param name="writer">The owner of the step; null for a call from JavaScript, which manages its own undo stack.</param>
internal sealed class ActiveUndoStep(Writer? writer)
{
    private static readonly AsyncLocal<ActiveUndoStep?> Ambient = new();
    private readonly ActiveUndoStep? _outer = Ambient.Value;
    private readonly Writer? _writer = writer;
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<(IObjectHost Host, ContentHash Root), List<ContentHash>> _written = [];
    private readonly TaskCompletionSource _finished = new();
    // The number of activities that keep this undo step open: the caller's callback, its unfinished writes, and nested steps. The step is finished at 0.
    private int _activeCount = 1;

    /// <summary>The writer's name; null to use the peer's name.</summary>
    public string? Name => _writer?.Name;

    /// <summary>The entries written so far, grouped by root object.</summary>
    public List<UndoStepPart> Written
    {
        get
        {
            lock (_lock) return [.. _written.Select(pair => new UndoStepPart(new(pair.Key.Host, pair.Key.Root), [.. pair.Value]))];
        }
    }

    /// <summary>
    /// Returns the innermost unfinished undo step of the current async flow, or null if there is none.
    /// The step then cannot finish until the caller calls <see cref="Leave"/>.
    /// </summary>
    /// <param name="of">Only steps of this writer are considered; null for steps of any writer.</param>
    public static ActiveUndoStep? Enter(Writer? of = null)
    {
        var step = Ambient.Value;
        while (step is not null && !((of is null || step._writer == of) && step.TryEnter())) step = step._outer;
        return step;
    }

    /// <summary>
    /// Keeps the writes of the calling async method out of all undo steps.
    /// The library calls this before its internal writes, which a user's undo must not revert.
    /// </summary>
    public static void SuppressRecording() => Ambient.Value = null;

    /// <summary>
    /// Runs <paramref name="work"/> as a new undo step.
    /// It completes when all the step's writes have finished, including writes that the callback did not await.
    /// </summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await JoinAsync(work).ConfigureAwait(false);
        }
        finally
        {
            await _finished.Task.ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Runs <paramref name="work"/> as part of this undo step, and then calls <c>Leave</c>.
    /// The caller must have obtained the step from <c>Enter</c>, or have just created it.
    /// </summary>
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

    /// <summary>Returns the written entries that support undo.</summary>
    public async Task<List<UndoStepPart>> UndoableAsync()
    {
        var parts = new List<UndoStepPart>();
        foreach (var (root, entries) in Written)
        {
            ContentHash[] undoable = [.. entries.Except(await NotUndoableAsync(root, entries).ConfigureAwait(false))];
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
        lock (_lock) isLast = --_activeCount == 0;
        if (isLast) _finished.SetResult();
    }

    // Returns the entries that do not support undo, or an empty list if the query fails.
    // The failure is ignored, because the user's writes are already stored and must not be reported as failed.
    // A later undo reports any problem with the object.
    private static async Task<IReadOnlyList<ContentHash>> NotUndoableAsync(ObjectHandle root, IReadOnlyList<ContentHash> entries)
    {
        var query = root.AskAsync<IReadOnlyList<ContentHash>>(new PatchMessages.Lasting(entries));
        await ((Task)query).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return query.IsCompletedSuccessfully ? await query.ConfigureAwait(false) : [];
    }

    // Keeps this undo step open for one more activity, or returns false if the step has finished.
    // That happens when a task that was started inside the step outlives it and then writes.
    private bool TryEnter()
    {
        lock (_lock)
        {
            if (_activeCount == 0) return false;
            _activeCount++;
            return true;
        }
    }
}

/// <summary>The entries that one undo step has written into the log of one object.</summary>
internal sealed record UndoStepPart(ObjectHandle Root, IReadOnlyList<ContentHash> Entries);
