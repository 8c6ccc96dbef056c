namespace Hhs.Groups;

/// <summary>The user's choice of the sealer's line. It lets the device go back once, and is stored until the device has read that line.</summary>
internal sealed class SealerChosen(Diary diary)
{
    public bool IsMade => diary.Has(Note.ChosenLine);

    /// <summary>True until the device has all blocks of that line. It could not tell earlier which of its own are undone.</summary>
    public bool AwaitsLine => diary.Find(Note.ChosenLine) is { IsEmpty: true };

    public void Make() => diary.Put(Note.ChosenLine, default, default);

    public void OnLineReceived() => diary.Put(Note.ChosenLine, default, new FieldWriter().Flag(true).ToArray());

    public void End() => diary.Remove(Note.ChosenLine);
}
