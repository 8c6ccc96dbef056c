using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Asks one device about its copies, one question at a time, and waits for each reply.</summary>
/// <remarks>The replies bypass the device's request queue, in which the caller usually waits.</remarks>
internal sealed class DeviceQuestions(DeviceLink link)
{
    private readonly LoginWorkQueue _turns = new(link.Host);
    private Question? _open;

    /// <summary>True if the device has left, or has failed to reply.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Returns the record that the device keeps for a generation, or null if it has no genuine one.</summary>
    /// <exception cref="HhsException">The device does not reply.</exception>
    public async Task<GenerationHistory?> AskForRecordAsync(string name, long generation)
    {
        if (await AskAsync(name, new LoginMessage.ShowGeneration(name)).On(link.Loop) is not [LoginMessage.GenerationRecord shown]) return null;
        return new TokenCipher(link.Host.TokenKey).DecryptGeneration(name, shown.Record) is { } record && record.State.Number == generation ? record : null;
    }

    /// <inheritdoc cref="AskForRecordAsync" path="/exception"/>
    public async Task<List<LoginMessage.LostWrites>> AskForWritesAsync(LoginMessage.ListWrites request) =>
        [.. (await AskAsync(request.Name, request).On(link.Loop)).OfType<LoginMessage.LostWrites>()];

    /// <summary>Takes a part of a reply. A reply that comes too late is ignored.</summary>
    /// <exception cref="FrameFaultException">The reply is too long.</exception>
    public void OnReply(string name, LoginMessage part, bool isLast)
    {
        if (_open is not { } question || question.Name != name) return;
        if (question.Parts.Count > LoginMessage.LostWrites.CountMax) throw new FrameFaultException(RejectCode.OverLimit, "the reply is too long");
        question.Parts.Add(part);
        if (isLast) Finish(question, isAnswered: true);
    }

    /// <summary>Fails the open question and all later ones.</summary>
    public void Stop()
    {
        IsStopped = true;
        if (_open is { } question) Finish(question, isAnswered: false);
    }

    private async Task<List<LoginMessage>> AskAsync(string name, LoginMessage message)
    {
        var question = new Question(name);
        await _turns.RunAsync(() => link.Loop.EnterAsync(async () =>
        {
            _open = question;
            if (IsStopped) throw NoReply();
            await link.SendAsync(message).On(link.Loop);
            var first = await Task.WhenAny(question.Ended.Task, link.Host.DelayAsync(ReplyTimeout)).On(link.Loop);
            if (first == question.Ended.Task && await question.Ended.Task.On(link.Loop)) return;
            // A late reply could pass for that of the next question, and a silent device must not hold up each of its collections in turn.
            (IsStopped, _open) = (true, null);
            if (!link.IsClosed) link.End("the device does not reply");
            throw NoReply();
        })).On(link.Loop);
        return question.Parts;
    }

    // The waiting work uses the store, so it must not go on in the thread that reads the socket.
    private void Finish(Question question, bool isAnswered)
    {
        _open = null;
        _ = link.Host.RunAsync(() => Task.FromResult(question.Ended.TrySetResult(isAnswered)));
    }

    private static HhsException NoReply() => HhsException.Invalid("the server was restored, and this device has not replied to its question");

    private sealed record Question(string Name)
    {
        public List<LoginMessage> Parts { get; } = [];

        public TaskCompletionSource<bool> Ended { get; } = new();
    }

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(2);
}
