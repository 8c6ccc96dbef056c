using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Finishes a deletion in the background: it frees the attachments of the deleted entries, and removes the remains from the store's files.</summary>
/// <remarks>The commit that deletes the entries also stores a note, so the work resumes after a crash. Many deletions share one scrub.</remarks>
/// <param name="objects">The open objects.</param>
/// <param name="attachments">The manager that frees attachments.</param>
/// <param name="onFinished">Called on the event loop after each run.</param>
internal sealed class Scrubber(OpenObjects objects, AttachmentManager attachments, Action onFinished)
{
    private bool _isRunning, _isLazyScheduled, _isLazyDue;
    private int _startedRuns, _endedRuns, _quickRetries;
    private IDisposable? _retryTimer;
    private TimeSpan _retryDelay = RetryDelayMin;

    /// <summary>The number of the run that handles the notes which are stored now.</summary>
    public int NextRun => _startedRuns + 1;

    /// <summary>The note that has the files scrubbed at the next connection, or within a minute. It suits data that is not known to be erased.</summary>
    public static (string Name, byte[]? Value) LazyNote => (LazyKey, []);

    /// <summary>Returns whether a run has yet to end.</summary>
    public bool IsPending(int run) => _isRunning && run > _endedRuns;

    /// <summary>Returns the note for a deletion. Call <see cref="Start"/> after storing it.</summary>
    /// <param name="id">The object that loses entries.</param>
    /// <param name="files">The attachments that the deleted data refers to. Those with another reference are kept.</param>
    /// <param name="scrubs">Whether the data must also vanish from the store's files.</param>
    public (string Name, byte[]? Value) NoteFor(ContentHash id, IEnumerable<ContentHash> files, bool scrubs) =>
        ($"{Prefix}{(scrubs ? ScrubMark : "")}{NewNoteId()}", Encoding.ASCII.GetBytes(string.Join(' ', files.Distinct().Prepend(id))));

    /// <summary>Begins to work through the stored notes.</summary>
    public void Start()
    {
        if (!_isLazyScheduled && Journal.TryGetSetting(LazyKey, out _))
        {
            _isLazyScheduled = true;
            objects.Loop.Schedule(LazyDelay, () =>
            {
                StartAll();
                _isLazyScheduled = false;
            });
        }
        if (_isRunning || (!_isLazyDue && Journal.Settings(Prefix).Count == 0)) return;
        _isRunning = true;
        objects.Loop.Schedule(BatchDelay, () => _ = RunAsync());
    }

    /// <summary>Works like <see cref="Start"/>, and includes the <see cref="LazyNote"/>.</summary>
    public void StartAll()
    {
        _isLazyDue = Journal.TryGetSetting(LazyKey, out _);
        Start();
    }

    private IReplacingJournal Journal => objects.Journal.Replacing;

    private string NewNoteId()
    {
        Span<byte> random = stackalloc byte[8];
        objects.Random.Fill(random);
        return Convert.ToHexString(random);
    }

    private async Task RunAsync()
    {
        _startedRuns++;
        var (notes, freed) = (Journal.Settings(Prefix), new List<string>());
        foreach (var (name, value) in notes)
        {
            ContentHash[] ids = [.. Encoding.ASCII.GetString(value.Span).Split(' ').Select(id => ContentHash.Parse(id))];
            if (ids.Length == 1 || await TryFreeAsync(ids[0], ids[1..]).ConfigureAwait(false)) freed.Add(name);
        }
        objects.Loop.Post(() => Finish([.. notes.Select(note => note.Key)], freed));
    }

    private async Task<bool> TryFreeAsync(ContentHash id, ContentHash[] files)
    {
        try
        {
            return (await attachments.FreeOfAsync(id, files).ConfigureAwait(false)).InDoubt == 0;
        }
        catch (Exception failure) when (failure is HhsException or JournalException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    private void Finish(List<string> notes, List<string> freed)
    {
        // A file cannot be freed while its object is being scanned. That ends soon, so the run does not count as ended yet.
        if (freed.Count < notes.Count && _quickRetries < QuickRetriesMax)
        {
            objects.Loop.Schedule(BatchDelay * ++_quickRetries, () => _ = RunAsync());
            return;
        }
        _quickRetries = 0;
        var error = OpenObjects.TryStore(() =>
        {
            if (_isLazyDue || notes.Exists(name => name.StartsWith(Prefix + ScrubMark, StringComparison.Ordinal)))
            {
                Journal.Scrub();
                Journal.PutSetting(LazyKey, null);
                _isLazyDue = false;
            }
            if (freed.Count > 0) Journal.Replace(LogReplacement.OfSettings(freed.Select(name => (name, (byte[]?)null))));
        });
        (_isRunning, _endedRuns) = (false, _startedRuns);
        if (error is null && freed.Count == notes.Count)
        {
            _retryDelay = RetryDelayMin;
            Start();
        }
        else
        {
            objects.Log($"deleted data is not erased yet, and is tried again: {error?.Detail ?? "an attachment is in use, or cannot be freed"}");
            _retryTimer?.Dispose();
            _retryTimer = objects.Loop.Schedule(_retryDelay, Start);
            if (_retryDelay < RetryDelayMax) _retryDelay *= 2;
        }
        onFinished();
    }

    private const int QuickRetriesMax = 5;
    private const string Prefix = LoginDeviceKeys.Erase, ScrubMark = "scrub/", LazyKey = LoginDeviceKeys.ScrubLater;
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(100), LazyDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromSeconds(5), RetryDelayMax = TimeSpan.FromHours(1);
}
