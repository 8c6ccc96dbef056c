using Hhs.Actors.Objects;

namespace Hhs.Actors.Node;

/// <summary>An undo step that is in progress. It collects the entries that the current async flow writes through any handle.</summary>
/// <param name="writer">The owner of the step; null for a call from a web page, which manages its own undo stack.</param>
internal sealed class ActiveUndoStep(Writer? writer)
{
    private static readonly AsyncLocal<ActiveUndoStep?> Ambient = new();
    private readonly ActiveUndoStep? _outer = Ambient.Value;
    private readonly Writer? _writer = writer;
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<(IObjectHost Host, ContentHash Root), List<ContentHash>> _written = [];
    private readonly TaskCompletionSource _finished = new();
    private int _activeCount = 1;   // Counts the work itself, plus its unfinished writes and nested steps.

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
    /// Enters the caller's innermost unfinished step, which then stays open until <see cref="Leave"/>. Returns null if there is no such step.
    /// </summary>
    /// <param name="of">Only steps of this writer are considered; null for steps of any writer.</param>
    public static ActiveUndoStep? Enter(Writer? of = null)
    {
        var step = Ambient.Value;
        while (step is not null && !((of is null || step._writer == of) && step.TryEnter())) step = step._outer;
        return step;
    }

    /// <summary>Excludes the writes of the calling async method from all steps, because an undo must not revert the library's own writes.</summary>
    public static void SuppressRecording() => Ambient.Value = null;

    /// <summary>Runs the work of a new step. It completes when all the step's writes have finished, including writes that the work did not await.</summary>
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

    /// <summary>Runs work inside a step that the caller has entered, and then leaves the step.</summary>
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

    // Returns the entries that do not support undo. Errors are ignored, because the writes are already stored and the step must not fail.
    // A later undo reports any problem with the object.
    private static async Task<IReadOnlyList<ContentHash>> NotUndoableAsync(ObjectHandle root, IReadOnlyList<ContentHash> entries)
    {
        var query = root.AskAsync<IReadOnlyList<ContentHash>>(new PatchMessages.Lasting(entries));
        await ((Task)query).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return query.IsCompletedSuccessfully ? await query.ConfigureAwait(false) : [];
    }

    // A task that the work started can outlive the step and still have it as its ambient step. Such a task must not enter the finished step.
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

/// <summary>Entries that a step has written into the log of one object.</summary>
internal sealed record UndoStepPart(ObjectHandle Root, IReadOnlyList<ContentHash> Entries);
