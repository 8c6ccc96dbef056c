using Hhs.Actors.Collections;

namespace Hhs.Peer.Tests.Rules;

internal sealed record Post(string By, string Text, string? ReplyTo = null);

internal sealed record Account(long Minutes);

internal sealed record Moderator;

internal sealed record Proposal(string Text, long Votes = 0);

internal sealed record Vote;

/// <summary>A forum, a time bank, and votes on the rules.</summary>
internal sealed record Town(
    MapMember<Post> Posts, MapMember<Account> Accounts, MapMember<Moderator> Moderators, MapMember<Proposal> Proposals, MapMember<Vote> Votes)
{
    public const string Rules = """
        { "amend": { "Two members must vote for this text.": "old.Proposals[key].text == after && old.Proposals[key].votes >= 2" },
          "maps": {
            "Moderators": { "fields": {},
              "add": { "Managers appoint.": "right != 'write'" },
              "remove": { "Managers dismiss.": "right != 'write'" } },
            "Posts": { "fields": { "by": "string", "text": "string", "replyTo": "string?" },
              "add": { "Post in your own name.": "after.by == author",
                       "That post is gone.": "after.replyTo == null || after.replyTo in new.Posts" },
              "edit": { "Edit only your own text.": "before.by == author && changed == ['text']" },
              "remove": { "Ask a moderator.": "before.by == author || author in old.Moderators" } },
            "Accounts": { "fields": { "minutes": "int" },
              "add": { "Managers open accounts.": "right != 'write' && after.minutes == 120" },
              "edit": { "Spend only your own time.": "key == author || after.minutes > before.minutes",
                        "Time is only moved.": "net.Accounts.minutes == 0" },
              "check": { "Not enough time.": "after.minutes >= 0" } },
            "Proposals": { "fields": { "text": "string", "votes": "int" },
              "add": { "A proposal starts without votes.": "after.votes == 0" },
              "edit": { "Vote once.":
                "changed == ['votes'] && after.votes == before.votes + 1 && !(key + author in old.Votes) && key + author in new.Votes" } },
            "Votes": { "fields": {},
              "add": { "Vote in your own name.": "key.endsWith(author)" } } } }
        """;
}
