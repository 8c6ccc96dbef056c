namespace Hhs.Protocols.Parts;

/// <summary>Open questions of one peer about states.</summary>
internal sealed class PartQuestions
{
    /// <summary>Those that wait until the peer has taken what it was sent before.</summary>
    public Queue<PartMessage> Waiting { get; } = new();

    /// <summary>How many the object has.</summary>
    public int Asked { get; set; }

    /// <summary>It is told of new claims.</summary>
    public bool IsFollowing { get; set; }

    /// <summary>The newest claim, which waits until the peer has taken what it was sent before.</summary>
    public PartMessage? ClaimOwed { get; set; }

    public int Count => Waiting.Count + Asked;

    public void Clear()
    {
        Waiting.Clear();
        ClaimOwed = null;
    }
}
