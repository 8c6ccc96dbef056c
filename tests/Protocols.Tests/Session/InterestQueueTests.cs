namespace Hhs.Protocols.Tests.Session;

public sealed class InterestQueueTests
{
    [Fact]
    public void At_most_256_requests_to_sync_objects_are_pending_and_unanswered_ones_are_sent_again()
    {
        var (sent, moot) = (new List<string>(), new HashSet<string> { "300" });
        var questions = new InterestQueue(sent.Add, moot.Contains);
        for (int i = 0; i < 600; i++) questions.Request($"{i}");
        questions.Request("599");   // waits already
        Assert.Equal(256, sent.Count);
        Assert.True(questions.OnAnswered("400"));   // the peer has named it itself
        for (int i = 0; i < 200; i++) Assert.True(questions.OnAnswered($"{i}"));
        Assert.False(questions.OnAnswered("0"));
        Assert.Equal([.. Enumerable.Range(0, 458).Where(i => i is not (300 or 400)).Select(i => $"{i}")], sent);
        sent.Clear();
        questions.RequeueUnanswered();   // those that have not been asked yet come first
        Assert.Equal(Enumerable.Range(458, 142).Select(i => $"{i}"), sent.Take(142));
        Assert.Equal(256, sent.Distinct().Count());
        Assert.All(sent.Skip(142), topic => Assert.InRange(int.Parse(topic), 200, 457));
        Assert.Equal(398, questions.Count);
        Assert.Equal(398, questions.Topics.Distinct().Count());
    }
}
