using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The latest submissions that have written. Each is stored in the commit of its first write, so it counts once after any crash.</summary>
internal sealed class Submissions(Diary diary)
{
    public bool HasOtherAttempt(Submission submission) =>
        diary.Find(Note.Submission, HashOf(submission.Id)) is { } attempt && !attempt.Span.SequenceEqual(HashOf(submission.Attempt).ToBytes());

    public void Add(Submission submission)
    {
        diary.Put(Note.Submission, HashOf(submission.Id), HashOf(submission.Attempt).ToBytes());
        foreach (var (oldest, _) in diary.All(Note.Submission).SkipLast(Capacity)) diary.Remove(Note.Submission, oldest);
    }

    private static ContentHash HashOf(string text) => ContentHash.Of(new FieldWriter().Text(text).Written);

    public static readonly Reject Written = new(RejectCode.Declined, "another tab or visit has sent this already");

    // A page deletes each submission before it sends the next. A killed browser can forget only its last deletions.
    private const int Capacity = 64;
}
