namespace Hhs.Peer.Tests.Calls;

/// <summary>The rules of a forum and a time bank.</summary>
/// <remarks>
/// The tests cause a rollback in one way: Ann, who seals, removes a post while Bob replies to it.
/// </remarks>
internal static class TownRules
{
    public const string Text = """
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": {
            "Posts": { "fields": { "by": "string", "text": "string", "likes": "int?", "replyTo": "string?", "photo": "map?", "place": "map?" },
              "add": { "Post in your own name.": "after.by == author",
                       "That post is gone.": "after.replyTo == null || after.replyTo in new.Posts" },
              "edit": { "Others only like a post.": "before.by == author || changed == ['likes']" },
              "remove": { "Ask a moderator.": "before.by == author || old.Moderators[author].level > 0" } },
            "Moderators": { "fields": { "level": "int?" }, "add": { "Managers appoint.": "right != 'write'" } },
            "Accounts": { "fields": { "minutes": "int" },
              "add": { "Managers open accounts.": "right != 'write'" },
              "edit": { "Time is only moved.": "net.Accounts.minutes == 0" },
              "check": { "Not enough time.": "after.minutes >= 0" } } } }
        """;
}
