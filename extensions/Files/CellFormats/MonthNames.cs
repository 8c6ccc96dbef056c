namespace Hhs.Files;

/// <summary>Recognizes full and abbreviated month names in several languages.</summary>
internal static class MonthNames
{
    /// <summary>Returns the month from 1 to 12 whose name starts with the given text. Returns 0 if no month or more than one month matches.</summary>
    public static int Find(string name)
    {
        int found = 0;
        foreach (string[] language in Languages)
        {
            for (int month = 1; month <= language.Length; month++)
            {
                if (!language[month - 1].StartsWith(name, StringComparison.OrdinalIgnoreCase)) continue;
                if (found != 0 && found != month) return 0;   // For example, "jui" matches both juin and juillet.
                found = month;
            }
        }
        return found;
    }

    // The month names of each supported language. Polish, Czech and Croatian are omitted, because their names conflict: "listopad" is
    // November in Polish and Czech, but October in Croatian.
    private static readonly string[][] Languages = Array.ConvertAll(
    [
        "January February March April May June July August September October November December",
        "Januar Februar März April Mai Juni Juli August September Oktober November Dezember",
        "Jänner Feber Mrz",
        "janvier février mars avril mai juin juillet août septembre octobre novembre décembre",
        "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
        "janeiro fevereiro março abril maio junho julho agosto setembro outubro novembro dezembro",
        "gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre novembre dicembre",
        "januari februari maart april mei juni juli augustus september oktober november december",
        "januari februari mars april maj juni juli augusti september oktober november december",
        "Ocak Şubat Mart Nisan Mayıs Haziran Temmuz Ağustos Eylül Ekim Kasım Aralık",
        "января февраля марта апреля мая июня июля августа сентября октября ноября декабря",
    ], (string names) => names.Split(' '));
}
