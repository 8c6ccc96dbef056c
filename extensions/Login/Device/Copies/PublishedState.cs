namespace Hhs.Login;

/// <summary>The state of one collection that apps see, and whether it still holds on the current connection.</summary>
internal sealed class PublishedState
{
    private int _refreshNumber;

    /// <summary>The last published state; null before the first.</summary>
    public CopyState? Latest { get; private set; }

    /// <summary>Whether <see cref="Latest"/> is based on the server's answers on the current connection.</summary>
    public bool IsCurrent { get; private set; }

    /// <summary>Whether the log was replaced while the state was current, so that its sync has restarted without a loss of contact.</summary>
    public bool IsReplayed { get; private set; }

    /// <summary>Begins a refresh, and returns its number. The results of earlier refreshes are discarded from now on.</summary>
    public int BeginRefresh() => ++_refreshNumber;

    /// <summary>Returns whether the result of a refresh would be published.</summary>
    public bool IsLatestRefresh(int number) => number == _refreshNumber;

    /// <summary>Publishes the result of a refresh. Returns false if the refresh is outdated.</summary>
    public bool TryFinishRefresh(int number, CopyState state, bool isCurrent)
    {
        if (!IsLatestRefresh(number)) return false;
        (Latest, IsCurrent) = (state, isCurrent);
        return true;
    }

    /// <summary>Publishes a state with unsaved writes before its files are counted, because the last state may say that everything is saved.</summary>
    public void ShowUnsaved(CopyState state) => Latest = state;

    /// <summary>Marks the state and any running refresh as outdated, because the connection or the copy is new.</summary>
    public void Outdate() => (IsCurrent, IsReplayed, _refreshNumber) = (false, false, _refreshNumber + 1);

    public void OnReplayed()
    {
        IsReplayed = IsCurrent;
        // The published state may be older than the refused write. It must not say "all saved" while the next state counts its files.
        Latest = Latest?.WithDoubt();
    }
}
