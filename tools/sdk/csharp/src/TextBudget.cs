namespace Waggle;

/// <summary>The first Count items, which have so much Work.</summary>
internal readonly record struct Cut(int Level, int Count, long Work);

/// <summary>Cuts the texts of one call into requests that the model finishes well within the deadline.</summary>
/// <remarks>
/// A repeated call must cut its requests as the first did, whatever their times were. So there are only a few budgets,
/// and if the node knows a request id with another body, the others are tried until it replays the request.
/// </remarks>
internal sealed class TextBudget
{
    private const int Levels = 7;
    private const int FirstLevel = 1;
    private const int MinTextWork = 512;
    private const double WantedShare = 1.0 / 3;

    private int _level = FirstLevel;
    private bool _isRepeat;

    /// <summary>In bytes. A short text costs the model more than its length suggests.</summary>
    public static int WorkOfText(byte[] json) => Math.Max(json.Length, MinTextWork);

    /// <summary>The different ways to cut the next request. The current budget's comes first.</summary>
    public Cut[] Cuts(int[] works) =>
        [.. Enumerable.Range(0, Levels).OrderBy(level => Math.Abs(level - _level)).Select(level => CutAt(level, works)).DistinctBy(cut => cut.Count)];

    /// <summary>The request with this cut has been answered.</summary>
    public void Record(Cut cut, double deadlineShare)
    {
        _isRepeat |= cut.Level != _level;
        _level = cut.Level;
        bool Fits(int level) => BudgetAt(level) * deadlineShare <= cut.Work * WantedShare;
        // The time of a replay, or of a request that is far from full, says little about the model.
        var mayGrow = !_isRepeat && 2 * cut.Work > BudgetAt(_level) && _level + 1 < Levels;
        if (cut.Work > 0 && deadlineShare > WantedShare)
        {
            while (_level > 0 && !Fits(_level))
            {
                _level--;
            }
        }
        else if (mayGrow && Fits(_level + 1))
        {
            _level++;
        }
    }

    private static long BudgetAt(int level) => 4096L << (2 * level);

    private static Cut CutAt(int level, int[] works)
    {
        var cut = new Cut(level, 0, 0);
        foreach (var work in works)
        {
            if (cut.Work > 0 && work > 0 && cut.Work + work > BudgetAt(level))
            {
                break;
            }
            cut = new(level, cut.Count + 1, cut.Work + work);
        }
        return cut;
    }
}
