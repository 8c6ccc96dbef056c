using Hhs.Actors.Collections;

namespace Hhs.Login;

/// <summary>The server's answer to the request for one collection, on the current connection.</summary>
internal sealed class ServerAnswer
{
    private LoginMessage.Moved? _announcedMove;

    /// <summary>Whether the server has reported the user's access, and that report still holds.</summary>
    public bool IsReceived { get; private set; }

    /// <summary>The reason why the server cannot serve the collection, or why the device cannot move to its new object; null if there is none.</summary>
    public string? Error { get; private set; }

    /// <summary>Whether the server has reported the saved writes, because the user has lost all access.</summary>
    public bool HasFinalReport { get; private set; }

    /// <summary>Whether the server has said that it is older than this device.</summary>
    public bool IsServerRestored { get; private set; }

    /// <summary>Returns the generation that the server has announced for an object, or null.</summary>
    public LoginMessage.Moved? MoveTo(ContentHash id) => _announcedMove?.Id == id ? _announcedMove : null;

    public void OnConnected() => (HasFinalReport, IsServerRestored) = (false, false);

    public void OnRestored() => IsServerRestored = true;

    public void OnFinalReport() => HasFinalReport = true;

    /// <summary>Keeps the generation that the server announces before its answer.</summary>
    public void OnMoved(LoginMessage.Moved move) => _announcedMove = move;

    public void OnLastWrite(LoginMessage.LastWrite last)
    {
        if (_announcedMove is { } move) _announcedMove = move with { LastWriteTime = last.Time, OtherBranch = last.OtherBranch };
    }

    public void OnRecord(LoginMessage.GenerationRecord generation)
    {
        if (_announcedMove is { } move) _announcedMove = move with { Record = generation.Record };
    }

    /// <summary>Returns the announced generation once, or null if the server has announced none.</summary>
    public LoginMessage.Moved? TakeAnnouncedMove()
    {
        (var move, _announcedMove) = (_announcedMove, null);
        return move;
    }

    public void OnOpened(LoginMessage.Opened opened)
    {
        (IsReceived, Error) = (true, null);
        if (opened.Access != Access.None) HasFinalReport = false;
    }

    public void OnTrouble(string why) => (IsReceived, Error) = (false, why);

    /// <summary>Records the result of an attempt to finish a move: its error, or null on success.</summary>
    public void OnMoveAttempted(string? error) => Error = error;

    /// <summary>Waits for another answer, because the last one describes a copy that the device does not have. An error stays.</summary>
    public void Outdate() => IsReceived = false;

    /// <summary>Forgets the answer and its error.</summary>
    public void Reset() => (IsReceived, Error) = (false, null);
}
