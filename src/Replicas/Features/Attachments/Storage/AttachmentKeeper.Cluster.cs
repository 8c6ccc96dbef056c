namespace Hhs.Actors.Attachments;

/// <summary>News that reach a keeper from other processes. The numbers travel between the nodes of a cluster.</summary>
internal enum KeeperNews
{
    /// <summary>An object may name more.</summary>
    Noticed = 1,

    /// <summary>An attachment was added.</summary>
    Added = 2,

    /// <summary>An attachment is being read. It is said again as long as that lasts: a node can die without a word.</summary>
    Open = 3,

    /// <summary>A peer has joined.</summary>
    Joined = 4,

    /// <summary>Somebody wants to know whether a peer has an attachment.</summary>
    Asked = 5,

    /// <summary>Anything may have been written.</summary>
    Written = 6,

    /// <summary>A peer has asked for an attachment.</summary>
    Sought = 7,
}

// In a cluster one keeper works, and those of the other nodes tell it what happens there. Lost news wait for the daily look.
internal sealed partial class AttachmentKeeper
{
    private readonly Dictionary<ContentHash, Action> _openElsewhere = [];   // stops the timer that closes it

    /// <summary>Whether this keeper works by itself.</summary>
    public bool IsBegun => _isBegun;

    /// <summary>Takes news from another process.</summary>
    /// <param name="what">The kind.</param>
    /// <param name="id">The object, attachment or peer.</param>
    /// <param name="size">The size of an open attachment, or the tag of a peer that has asked.</param>
    public void Hear(KeeperNews what, ContentHash id, long size) => _turns.Post(() =>
    {
        switch (what)
        {
            case KeeperNews.Noticed: Notice(id); break;
            case KeeperNews.Added when _records.Find(id) is { } record: Added(record); break;
            case KeeperNews.Open: OpenElsewhere(id, size); break;
            case KeeperNews.Sought: FetchFor(size, id); break;
            case KeeperNews.Joined: Joined(new(id)); break;
            case KeeperNews.Asked: _turns.Start(ShowAsync([id])); break;
            case KeeperNews.Written when _isAwake: _daily.Set(TimeSpan.Zero); break;
            case KeeperNews.Written when HasAny: Wake(); break;
        }
    });

    // False if this keeper works itself, or no other does.
    private bool TryPassOn(KeeperNews what, ContentHash id, long size = 0)
    {
        if (_isBegun || _setup.PassOn is not { } passOn) return false;
        passOn(what, id, size);
        return true;
    }

    private void PassOnWhileOpen(ContentHash id, long size, Reading reading)
    {
        if (!reading.IsOver && TryPassOn(KeeperNews.Open, id, size)) _turns.After(OpenFor / 3, () => PassOnWhileOpen(id, size, reading));
    }

    private void OpenElsewhere(ContentHash id, long size)
    {
        bool wasOpen = _openElsewhere.Remove(id, out var stop);
        stop?.Invoke();
        _openElsewhere[id] = _turns.After(OpenFor, () =>
        {
            _openElsewhere.Remove(id);
            _wants.Close(id);
        });
        if (!wasOpen) Open(id, size);
    }

    private static readonly TimeSpan OpenFor = TimeSpan.FromSeconds(15);
}
